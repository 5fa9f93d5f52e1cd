package io.groupmembership.protocol.api;

/** @param secrets the text of the secrets file in a node's data directory, for the request that forms another node */
public record SavedSecrets(String secrets) {

    @Override
    public String toString() {
        return "SavedSecrets[...]";
    }
}
