package io.groupmembership.node.api.openapi;

import io.quarkus.arc.Unremovable;
import io.quarkus.smallrye.openapi.runtime.OpenApiConstants;
import io.quarkus.smallrye.openapi.runtime.OpenApiDocumentService;
import io.smallrye.openapi.runtime.io.Format;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the OpenAPI document as the build has written it. Quarkus's own service parses and rewrites it at every start,
 * which takes about a tenth of the start's CPU time. Only filters that run after the build need that, and there are none.
 */
@Alternative
@Priority(1)
@Singleton
@Unremovable
final class PrebuiltDocumentService extends OpenApiDocumentService {
    private final Map<Format, byte[]> documents = new ConcurrentHashMap<>();

    @SuppressWarnings("StaticAssignmentInConstructor")
    PrebuiltDocumentService() {
        // the superclass has no setting for this, but it parses nothing if this class loader has no document
        OpenApiConstants.classLoader = ClassLoader.getPlatformClassLoader();
    }

    @Override
    public byte[] getDocument(String documentName, Format format) {
        return documents.computeIfAbsent(format, PrebuiltDocumentService::read);
    }

    private static byte[] read(Format format) {
        String name = "/" + OpenApiConstants.BASE_NAME + "." + format;
        try (InputStream in = Objects.requireNonNull(PrebuiltDocumentService.class.getResourceAsStream(name), name)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
