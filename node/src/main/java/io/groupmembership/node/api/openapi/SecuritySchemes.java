package io.groupmembership.node.api.openapi;

import io.groupmembership.node.access.Operations;
import java.util.List;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.models.Components;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.security.SecurityScheme;

/** Describes authentication and refusals in the OpenAPI document, for all operations that are not open. */
final class SecuritySchemes {
    private SecuritySchemes() {}

    static void addTo(OpenAPI api) {
        Components components = api.getComponents();
        components.addSecurityScheme(
                "token",
                OASFactory.createSecurityScheme()
                        .type(SecurityScheme.Type.HTTP)
                        .scheme("bearer")
                        .description("A token from the policy file, or from a Kubernetes service account"));
        components.addSecurityScheme(
                "certificate",
                OASFactory.createSecurityScheme()
                        .type(SecurityScheme.Type.MUTUALTLS)
                        .description("A client certificate; it takes precedence over a token"));
        api.getPaths()
                .getPathItems()
                .forEach((path, item) -> item.getOperations().forEach((method, operation) -> {
                    if (isOpen(method.name(), path)) {
                        return;
                    }
                    OpenApiCustomizer.addResponseRef(operation, "401", "Unauthenticated");
                    OpenApiCustomizer.addResponseRef(operation, "403", "Forbidden");
                    OpenApiCustomizer.addResponseRef(operation, "429", "Overloaded");
                    OpenApiCustomizer.addResponseRef(operation, "503", "Unavailable");
                    // either of them; none if access is open
                    operation.setSecurity(List.of(
                            OASFactory.createSecurityRequirement().addScheme("token"),
                            OASFactory.createSecurityRequirement().addScheme("certificate"),
                            OASFactory.createSecurityRequirement()));
                }));
    }

    private static boolean isOpen(String method, String path) {
        return Operations.CLIENT_PORT.all().stream()
                .anyMatch(served -> served.open()
                        && served.method().equals(method)
                        && served.path().equals(path));
    }
}
