package io.groupmembership.operator.injection.annotations;

/** Carries an {@link AdmissionDenial} from the broken rule to the decision. */
public final class AdmissionDeniedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient AdmissionDenial denial;

    public AdmissionDeniedException(AdmissionDenial.Reason reason, String message) {
        super(message);
        this.denial = new AdmissionDenial(reason, message);
    }

    public AdmissionDenial denial() {
        return denial;
    }
}
