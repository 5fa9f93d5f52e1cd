// Joins a group with a generated client, and prints its view.
import { Configuration, GroupsApi, MembersApi } from "./client";

declare const process: { argv: string[] };

async function main() {
  const configuration = new Configuration({ basePath: process.argv[2] });
  const group = { namespace: "default", group: "web" };

  const joined = await new MembersApi(configuration).join({
    ...group,
    joinRequest: { memberId: "from-typescript", address: "127.0.0.1:9", heartbeat: "tcp" },
  });
  const view = await new GroupsApi(configuration).getView(group);
  for (const member of view.members ?? []) {
    console.log(view.namespace, view.group, member.memberId, member.incarnation === joined.incarnation);
  }
}

main();
