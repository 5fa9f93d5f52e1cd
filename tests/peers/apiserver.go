package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"strconv"
	"strings"
)

// serveKubernetes answers what GM nodes ask an API server, with the same HTTP server as the real one. The members of a
// ScriptedCrowd are running pods, whose names are also their uids. Any other token is that of a user with all rights.
func serveKubernetes(address, certificate, key string) error {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /apis/authentication.k8s.io/v1/tokenreviews", reviewToken)
	routes.HandleFunc("POST /apis/authorization.k8s.io/v1/subjectaccessreviews", func(w http.ResponseWriter, r *http.Request) {
		var review struct{ Spec struct{ User string } }
		fmt.Fprintf(w, `{"status":{"allowed":%t}}`, json.NewDecoder(r.Body).Decode(&review) == nil && review.Spec.User == "user")
	})
	routes.HandleFunc("GET /api/v1/namespaces/default/pods/{name}", getPod)
	routes.HandleFunc("GET /version", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
	server := http.Server{Addr: address, Handler: routes, ErrorLog: log.New(io.Discard, "", 0)}
	return server.ListenAndServeTLS(certificate, key)
}

// podNumber reads the number in the name of a member of the crowd.
func podNumber(name string) (int, bool) {
	number, err := strconv.Atoi(strings.TrimPrefix(name, "m"))
	return number, err == nil
}

func reviewToken(w http.ResponseWriter, r *http.Request) {
	var review struct{ Spec struct{ Token string } }
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	name, user := strings.Trim(review.Spec.Token, "x."), `{"username":"user"}`
	if _, isPod := podNumber(name); isPod {
		user = fmt.Sprintf(`{"username":"system:serviceaccount:default:default","uid":"u","extra":{
			"authentication.kubernetes.io/pod-name":[%[1]q],"authentication.kubernetes.io/pod-uid":[%[1]q]}}`, name)
	}
	fmt.Fprintf(w, `{"status":{"authenticated":true,"audiences":["groupmembership.io"],"user":%s}}`, user)
}

// managedFields makes a pod as large as one with a sidecar, about 10 kB.
var managedFields = `[{"fieldsV1":{` + strings.Repeat(`"k:{\"name\":\"GM_SERVER\"}":{".":{},"f:name":{},"f:value":{}},`, 150) + `".":{}}}]`

func getPod(w http.ResponseWriter, r *http.Request) {
	number, isPod := podNumber(r.PathValue("name"))
	if !isPod {
		http.Error(w, "{}", http.StatusNotFound)
		return
	}
	fmt.Fprintf(w, `{"metadata":{"uid":%[1]q,"labels":{"groupmembership.io/group":"crowd-%[2]d"},
		"annotations":{"groupmembership.io/injected":"sidecar:1"},"creationTimestamp":"2026-01-01T00:00:00Z","managedFields":%[3]s},
		"spec":{"initContainers":[{"name":"groupmembership","restartPolicy":"Always"}],"containers":[{"name":"app"}]},
		"status":{"podIPs":[{"ip":"127.0.0.1"}],"containerStatuses":[{"name":"app","containerID":"c://%[2]d","state":{"running":{}}}]}}`,
		r.PathValue("name"), number/crowdGroupSize, managedFields)
}
