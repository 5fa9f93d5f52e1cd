package io.groupmembership.operator.injection.annotations;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.injection.sidecar.MemberOptions;
import io.groupmembership.testing.ReferencePage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ReferenceTest {
    @Test
    void exactlyTheAnnotationsThatTheWebhookAcceptsAreDescribed() {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .addToAnnotations(ApiGroup.NAME + "/unknown", "")
                .endMetadata()
                .build();
        String described = AnnotationDescription.ALL.stream()
                .map(AnnotationDescription::name)
                .sorted()
                .collect(Collectors.joining(", "));

        assertThatThrownBy(() -> MemberOptions.read(pod)).hasMessageEndingWith("the names are " + described);
    }

    @Test
    void theReferenceHasEveryAnnotation() throws IOException {
        ReferencePage page =
                new ReferencePage("Annotations of pods", """
                These apply to a pod with the label `%s`. Each name has the prefix `%s/`.
                The webhook refuses any other annotation with that prefix. [Pods](../pods.md) explains them.
                """.formatted(MemberPod.GROUP_LABEL, ApiGroup.NAME));

        page.table("annotation", "value", "meaning");
        AnnotationDescription.ALL.forEach(one -> page.row("`" + one.name() + "`", one.value(), one.meaning()));

        page.check(Path.of("../docs/reference/annotations.md"));
    }

    @Test
    void theReferenceHasEverySetting() throws IOException {
        ReferencePage page = new ReferencePage(
                "Settings of the operator",
                "Set these variables in its Deployments, or in the chart's `operator.env`.");

        page.settings(Path.of("src/main/java/io/groupmembership/operator/settings/OperatorSettings.java"));

        page.check(Path.of("../docs/reference/operator-settings.md"));
    }
}
