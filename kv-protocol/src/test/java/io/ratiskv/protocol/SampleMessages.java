package io.ratiskv.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One message of every kind with every field set, and one for each choice of a oneof. Values depend on the field's
 * number and name alone, so that a sample changes only if the message does.
 */
final class SampleMessages {
    /** The whole wire contract. */
    static final List<FileDescriptor> FILES = List.of(
            StatusRequest.getDescriptor().getFile(),
            Error.getDescriptor().getFile(),
            Request.getDescriptor().getFile(),
            KeyValue.getDescriptor().getFile(),
            WriteId.getDescriptor().getFile(),
            WatchRequest.getDescriptor().getFile(),
            LeaseStatus.getDescriptor().getFile(),
            Fence.getDescriptor().getFile(),
            LoginRequest.getDescriptor().getFile(),
            QueueSpec.getDescriptor().getFile(),
            Quota.getDescriptor().getFile(),
            ComparisonRequest.getDescriptor().getFile(),
            BackupManifest.getDescriptor().getFile(),
            AccessRequest.getDescriptor().getFile());

    /**
     * Fields that were added to a message after a release. Each has a sample of its own and is left out of all others,
     * so that the bytes of that release stay recorded.
     */
    private static final Set<String> ADDED_FIELDS = Set.of(
            "RangeRequest.further",
            "RangeResponse.further",
            "AddRequest.windowed",
            "ReservationRequest.limited_reads",
            "ReservationRequest.queued_ms",
            "StatusResponse.hot_keys",
            "ArchiveChunk.archive_ids",
            "StatusRequest.brief",
            "TermRequest.padding",
            "TermRequest.clock",
            "TermResponse.wall_time_ms",
            "BackupClose.checked",
            "BackupClose.saved",
            "BackupOpen.will_check",
            "LoginRequest.client_address",
            "LoginRequest.client_address_proof",
            "AccessQueryResponse.identities",
            "AccessQueryResponse.quotas",
            "AccessQueryResponse.salt",
            "AccessQueryResponse.retained_passwords",
            "AccessQueryResponse.user_revocations",
            "AccessRequest.record_removal",
            "AccessResponse.retained_password",
            "AccessStatus.retained_passwords",
            "AccessStatus.user_revocations",
            "NewPassword.retain_current",
            "DeliveredMessage.sent_ms",
            "Event.expired",
            "KeyValue.expires_at_ms",
            "PutRequest.ttl_ms",
            "QueueStatus.withheld_topics",
            "LeaseGrantRequest.detached",
            "LeaseGrantRequest.idempotency_key",
            "LeaseListRequest.ids",
            "LeaseRevokeRequest.idempotency_key",
            "PeekedMessage.sent_ms",
            "ProtectRequest.idempotency_key",
            "Gap.last_lease_id",
            "History.acceptance",
            "Request.reservation_id",
            "QueueRequest.idempotency_key",
            "HashRequest.comparison",
            "HashResponse.comparison",
            "Hello.follows_topology",
            "Hello.introduction",
            "Hello.tunnel_origin",
            "IdentifyResponse.history_id",
            "StatusResponse.history",
            "StatusResponse.other_histories",
            "StatusResponse.differences",
            "StatusResponse.epoch",
            "TxnRequest.etcd_compares",
            "TxnRequest.idempotency_key",
            "ReadIndexRequest.member_id",
            "ReadIndexRequest.term",
            "TakeRequest.queue",
            "TakeResponse.deliverable",
            "QueueCounters.evicted",
            "QueueRequest.expected",
            "QueueStatusResponse.compares_settings",
            "QueueRequest.if_absent",
            "QueueRequest.with_dead_letter_queue",
            "QueueSpec.lease",
            "QueueSpec.backoff",
            "QueueSpec.time_to_live_ms",
            "QueueStatus.dead_letters_used_thousandths",
            "QueueStatusResponse.bindings",
            "RangeRequest.progress_ms",
            "RangeRequest.waiters",
            "WatchRequest.waiters",
            "ResolveRequest.txn",
            "SendRequest.routing_key",
            "Space.compact_revision_needed",
            "Space.queue_messages_on_disk_max",
            "TakeResponse.handler_ms",
            "TermResponse.reaches_leader",
            "TopicBinding.pattern",
            "TopicListRequest.topic",
            "TopicListRequest.definitions",
            "TopicListResponse.definitions",
            "QueueRequest.define_topic",
            "Error.topic",
            "Error.reason",
            "Error.subject",
            "SendRequest.require_binding",
            "AccessResponse.bindings",
            "AccessResponse.bindings_omitted",
            "TopicListResponse.unbound",
            "TopicStatus.bindings",
            "TopicStatus.owners",
            "Credential.jwt",
            "Credential.client_address",
            "CredentialIdentity.unavailable",
            "CredentialIdentity.reason",
            "LoginRequest.jwt",
            "LoginResponse.user",
            "LoginResponse.remaining_ms",
            "TunnelOrigin.token_subject",
            "TunnelOrigin.token_expiry_ms",
            "UserStatus.token_subjects",
            "AccessStatus.own_grants",
            "AccessStatusQuestion.own_grants",
            "Request.access_revision",
            "Welcome.accepts_jwt",
            "Welcome.cancels_reads",
            "Welcome.opens_tunnels",
            "Welcome.skips_deleted_keys",
            "Welcome.topology",
            "Welcome.tunneled");

    // Transactions nest: deep enough to see one inside another.
    private static final int DEPTH_MAX = 3;

    /** Samples by name: {@code PutRequest}, {@code Request.put}. */
    static Map<String, Message> of(FileDescriptor file) {
        Map<String, Message> samples = new TreeMap<>();
        for (Descriptor message : file.getMessageTypes()) {
            List<OneofDescriptor> choices = message.getRealOneofs();
            if (choices.isEmpty()) {
                samples.put(message.getName(), sample(message, Map.of(), 0));
            }
            for (FieldDescriptor field : message.getFields()) {
                if (ADDED_FIELDS.contains(name(field))) {
                    DynamicMessage.Builder alone = DynamicMessage.newBuilder(message);
                    set(alone, field, 0);
                    samples.put(name(field), alone.build());
                }
            }
            for (OneofDescriptor choice : choices) {
                for (FieldDescriptor chosen : choice.getFields()) {
                    samples.put(message.getName() + "." + chosen.getName(), sample(message, Map.of(choice, chosen), 0));
                }
            }
        }
        return samples;
    }

    private static Message sample(Descriptor type, Map<OneofDescriptor, FieldDescriptor> chosen, int depth) {
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor choice = field.getRealContainingOneof();
            if (choice != null
                    && !chosen.getOrDefault(choice, choice.getField(0)).equals(field)) {
                continue;
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth == DEPTH_MAX) {
                continue;
            }
            if (!ADDED_FIELDS.contains(name(field))) {
                set(builder, field, depth);
            }
        }
        return builder.build();
    }

    private static void set(DynamicMessage.Builder builder, FieldDescriptor field, int depth) {
        if (field.isRepeated()) {
            builder.addRepeatedField(field, value(field, 0, depth));
            builder.addRepeatedField(field, value(field, 1, depth));
        } else {
            builder.setField(field, value(field, 0, depth));
        }
    }

    private static String name(FieldDescriptor field) {
        return field.getContainingType().getName() + "." + field.getName();
    }

    private static Object value(FieldDescriptor field, int position, int depth) {
        int number = field.getNumber() + position;
        return switch (field.getJavaType()) {
            case INT -> number * 300;
            // Odd fields need more than 32 bits, one of them is negative: both have been cut off by careless readers.
            case LONG -> number % 2 == 0 ? number * 300L : (number == 3 ? -1L : 1L << 40) * number;
            case BOOLEAN -> true;
            case STRING -> field.getName() + position;
            case BYTE_STRING -> ByteString.copyFrom(new byte[] {0, (byte) number, (byte) 0xff});
            case ENUM -> lastOf(field.getEnumType().getValues());
            case MESSAGE -> sample(field.getMessageType(), Map.of(), depth + 1);
            case FLOAT, DOUBLE -> throw new AssertionError("no floating point on the wire: " + field.getFullName());
        };
    }

    private static EnumValueDescriptor lastOf(List<EnumValueDescriptor> values) {
        return values.get(values.size() - 1);
    }

    private SampleMessages() {}
}
