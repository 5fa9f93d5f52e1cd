package io.groupmembership.protocol.heartbeat;

import java.nio.ByteBuffer;

/**
 * The datagram between a node and a member's agent, version 2: {@value #BYTES} bytes, big endian, over a reused array,
 * so that neither sending nor receiving creates garbage.
 *
 * <pre>
 * offset size
 *   0     2   0x474D ("GM")
 *   2     1   version, 2
 *   3     1   type: 1 ping, 2 ack, 3 confirmation, 4 probe, 5 answer to a probe
 *   4     2   key id, unsigned
 *   6     1   seat: 0, or 1 to 3 for a member with three monitors
 *   7     1   zero
 *   8     8   member hash: see {@link MemberHash}
 *  16     8   incarnation
 *  24     4   assignment epoch
 *  28     4   milliseconds. Confirmation: the lease granted; ping: the time after which an unconfirmed ack is repeated,
 *             0 for never. Ack, answer to a probe: the {@link Availability}. Probe: 0
 *  32     8   sequence. Ping, confirmation: one counter for both, kept by the monitor for each watch. Probe: chosen by
 *             the node that probes. Ack, answer to a probe: one counter for the member's whole process
 *  40     8   ack, answer to a probe: when the member sent it, in nanoseconds of its CLOCK_BOOTTIME; confirmation: what
 *             the ack said; ping: the fingerprint of an idle member's state, or 0; probe: 1 if work may follow, or 0
 *  48     8   ping, confirmation: the number of the group's view as the monitor knows it. Ack, answer to a probe: the
 *             {@link RunningWork} of a disconnected member. Else 0
 *  56     8   ack, answer to a probe: the sequence of the ping or probe. Ping, confirmation: the position of the last
 *             change of the member's own state, 1 if the monitor knows of none. Probe: 0
 *  64    16   HMAC-SHA256 over bytes 0 to 63, its first 16 bytes: see {@link DatagramSeal}
 * </pre>
 *
 * <p>Each {@code be...} method writes every field except the seal, so nothing of an earlier datagram remains. Read the
 * fields of a received datagram only if it {@link #isWellFormed} and its seal is authentic. Not thread-safe.
 */
public final class Datagram {
    public static final int BYTES = 80;

    static final int HMAC_OFFSET = 64;
    static final int HMAC_BYTES = BYTES - HMAC_OFFSET;

    private static final short MAGIC = 0x474D;
    private static final byte VERSION = 2;
    private static final long HEAD = ((long) MAGIC << 48) | ((long) VERSION << 40);

    /** Magic, version, and the bits that are zero. */
    private static final long HEAD_FIXED = 0xFFFF_FF00_0000_FCFFL;

    /** One byte more than a datagram has, to detect longer ones. */
    private final byte[] bytes = new byte[BYTES + 1];

    private final ByteBuffer buffer = ByteBuffer.wrap(bytes);

    /** The underlying array, of which the first {@value #BYTES} bytes count. */
    byte[] bytes() {
        return bytes;
    }

    /** The underlying buffer, cleared for receiving. */
    public ByteBuffer toReceive() {
        return buffer.clear();
    }

    /** The underlying buffer, ready for sending. */
    public ByteBuffer toSend() {
        return buffer.limit(BYTES).position(0);
    }

    /** Whether the received bytes are a datagram of this version, from any sender. */
    public boolean isWellFormed() {
        return buffer.position() == BYTES
                && (number(0) & HEAD_FIXED) == HEAD
                && DatagramType.isCode(bytes[3])
                && keyId() != 0;
    }

    /** Returns the type. The datagram must be well-formed. */
    public DatagramType type() {
        return DatagramType.ofCode(bytes[3]);
    }

    /** Returns the id of the key, from 1 to 65535. */
    public int keyId() {
        return ((bytes[4] & 0xFF) << 8) | (bytes[5] & 0xFF);
    }

    /** Returns the seat, from 0 to 3. */
    public int seat() {
        return bytes[6];
    }

    /** Call this after the {@code be...} method of a ping or a confirmation, which writes seat 0. */
    public void setSeat(int seat) {
        bytes[6] = (byte) seat;
    }

    public long memberHash() {
        return number(8);
    }

    public long incarnation() {
        return number(16);
    }

    public int epoch() {
        return buffer.getInt(24);
    }

    /** Confirmation: the lease that it grants. Ping: the time after which its ack must be repeated. Not negative. */
    public long millis() {
        return Integer.toUnsignedLong(buffer.getInt(28));
    }

    /** Only an ack or an answer to a probe has this field. */
    public Availability availability() {
        return Availability.ofCode(millis());
    }

    /** Call this after the {@code be...} method of an answer, which writes {@link Availability#AVAILABLE}. */
    public void setAvailability(Availability availability) {
        buffer.putInt(28, availability.ordinal());
    }

    /** Only an ack or an answer to a probe has this field. */
    public RunningWork runningWork() {
        return RunningWork.ofCode(number(48));
    }

    /** Call this after the {@code be...} method of an answer, which writes {@link RunningWork#UNKNOWN}. */
    public void setRunningWork(RunningWork work) {
        buffer.putLong(48, work.code());
    }

    public long sequence() {
        return number(32);
    }

    /** The time at which the member sent its ack, by its own clock. */
    public long memberSentNanos() {
        return number(40);
    }

    /** Only a ping has this field. */
    public long fingerprint() {
        return number(40);
    }

    /** Call this after {@link #bePing}, which writes 0. */
    public void setFingerprint(long fingerprint) {
        buffer.putLong(40, fingerprint);
    }

    /** Whether this is a probe of a node that may give the member work. */
    public boolean offersWork() {
        return type() == DatagramType.PROBE && number(40) == 1;
    }

    /** Call this after {@link #beProbe}. */
    public void setOffersWork(boolean offers) {
        buffer.putLong(40, offers ? 1 : 0);
    }

    public long view() {
        return number(48);
    }

    /** The sequence of the ping or probe that this answers. */
    public long answeredSequence() {
        return number(56);
    }

    /** Only a ping or a confirmation has this field. */
    public long ownPosition() {
        return number(56);
    }

    /** Call this after the {@code be...} method of a ping or a confirmation, which writes 0. */
    public void setOwnPosition(long position) {
        buffer.putLong(56, position);
    }

    /** @param repeatMillis the time after which the ack must be sent again, if it is not confirmed; 0 for never */
    public void bePing(
            int keyId, long memberHash, long incarnation, int epoch, long sequence, long view, int repeatMillis) {
        write(DatagramType.PING, keyId, memberHash, incarnation, epoch, repeatMillis, sequence, 0, view, 0);
    }

    /** @param memberSentNanos copied from the ack */
    public void beConfirmation(
            int keyId,
            long memberHash,
            long incarnation,
            int epoch,
            long sequence,
            long view,
            int leaseMillis,
            long memberSentNanos) {
        write(
                DatagramType.CONFIRMATION,
                keyId,
                memberHash,
                incarnation,
                epoch,
                leaseMillis,
                sequence,
                memberSentNanos,
                view,
                0);
    }

    public void beProbe(int keyId, long memberHash, long incarnation, int epoch, long sequence) {
        write(DatagramType.PROBE, keyId, memberHash, incarnation, epoch, 0, sequence, 0, 0, 0);
    }

    /**
     * The answer to a ping or a probe, with the same key id, seat, member, incarnation and epoch.
     *
     * @param sequence the member's own
     * @param sentNanos the present time by the member's clock
     */
    public void beAnswerTo(Datagram asked, long sequence, long sentNanos) {
        DatagramType type = switch (asked.type()) {
            case PING -> DatagramType.ACK;
            case PROBE -> DatagramType.PROBE_ANSWER;
            case ACK, CONFIRMATION, PROBE_ANSWER ->
                throw new IllegalArgumentException("there is no answer to a " + asked.type());
        };
        int seat = asked.seat();
        write(
                type,
                asked.keyId(),
                asked.memberHash(),
                asked.incarnation(),
                asked.epoch(),
                0,
                sequence,
                sentNanos,
                0,
                asked.sequence());
        setSeat(seat);
    }

    /** Repeats the answer with a new sequence and time. */
    public void beAgain(Datagram answer, long sequence, long sentNanos) {
        int seat = answer.seat();
        write(
                answer.type(),
                answer.keyId(),
                answer.memberHash(),
                answer.incarnation(),
                answer.epoch(),
                0,
                sequence,
                sentNanos,
                0,
                answer.answeredSequence());
        setSeat(seat);
    }

    private void write(
            DatagramType type,
            int keyId,
            long memberHash,
            long incarnation,
            int epoch,
            int millis,
            long sequence,
            long memberSentNanos,
            long view,
            long answeredSequence) {
        buffer.putLong(0, HEAD | ((long) type.code() << 32) | ((long) (keyId & 0xFFFF) << 16));
        buffer.putLong(8, memberHash);
        buffer.putLong(16, incarnation);
        buffer.putInt(24, epoch);
        buffer.putInt(28, millis);
        buffer.putLong(32, sequence);
        buffer.putLong(40, memberSentNanos);
        buffer.putLong(48, view);
        buffer.putLong(56, answeredSequence);
        buffer.limit(BYTES).position(BYTES);
    }

    private long number(int offset) {
        return buffer.getLong(offset);
    }
}
