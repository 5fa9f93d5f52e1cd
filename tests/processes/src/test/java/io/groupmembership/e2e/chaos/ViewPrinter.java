package io.groupmembership.e2e.chaos;

import io.groupmembership.client.GroupWatch;
import io.groupmembership.client.MembershipClient;
import java.io.IOException;
import java.io.OutputStream;

/** An application that watches a group with the Java client, and prints the number of each view. */
final class ViewPrinter {
    private ViewPrinter() {}

    /** Takes the group's name, and runs until its standard input ends. */
    public static void main(String[] arguments) throws IOException {
        try (GroupWatch watch = MembershipClient.create().watch(arguments[0])) {
            watch.onChange(view -> System.out.println("view " + view.view()));
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
