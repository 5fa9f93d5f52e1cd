package io.groupmembership.protocol.api;

/** @param secrets the text of the secrets file in a node's data directory, for a {@link FormRequest} */
public record SavedSecrets(String secrets) {

    @Override
    public String toString() {
        return "SavedSecrets[...]";
    }
}
