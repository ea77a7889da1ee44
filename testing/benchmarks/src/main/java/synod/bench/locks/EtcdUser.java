package synod.bench.locks;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.TimeUnit;

/**
 * The lock of etcd, over the same gRPC library as Synod's client. A checked write requires the holder's own key. The few messages
 * are built from the field numbers of etcd's API. The lease is not extended, so it must last for the whole measurement.
 */
final class EtcdUser implements LockUser {
    private static final MethodDescriptor.Marshaller<Empty> ANY_MESSAGE =
            ProtoUtils.marshaller(Empty.getDefaultInstance());

    /** The values of a comparison "the version of the key is greater than 0". */
    private static final long GREATER = 1;

    private static final long VERSION = 0;

    private final ManagedChannel channel;
    private final long leaseSeconds;
    private long lease;

    EtcdUser(String server, int leaseSeconds) {
        this.channel = NettyChannelBuilder.forTarget(server)
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .flowControlWindow(1 << 20)
                .build();
        this.leaseSeconds = leaseSeconds;
    }

    /** Returns a message with these numbers and byte strings as its fields 1, 2 and so on. */
    private static Empty message(Object... fields) {
        UnknownFieldSet.Builder all = UnknownFieldSet.newBuilder();
        for (int i = 0; i < fields.length; i++) {
            UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
            all.addField(
                    i + 1,
                    (fields[i] instanceof Long number
                                    ? field.addVarint(number)
                                    : field.addLengthDelimited((ByteString) fields[i]))
                            .build());
        }
        return Empty.newBuilder().setUnknownFields(all.build()).build();
    }

    private UnknownFieldSet call(String name, Empty request) {
        MethodDescriptor<Empty, Empty> method = MethodDescriptor.newBuilder(ANY_MESSAGE, ANY_MESSAGE)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
        return ClientCalls.blockingUnaryCall(
                        channel,
                        method,
                        CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(1, TimeUnit.MINUTES),
                        request)
                .getUnknownFields();
    }

    /** Returns true if the member id in the header of the server's status is that of the leader. */
    boolean isAtLeader() throws InvalidProtocolBufferException {
        UnknownFieldSet status = call("etcdserverpb.Maintenance/Status", message());
        UnknownFieldSet header = UnknownFieldSet.parseFrom(
                status.getField(1).getLengthDelimitedList().get(0));
        return header.getField(2).getVarintList().equals(status.getField(4).getVarintList());
    }

    @Override
    public void createResource(String name) {
        call("etcdserverpb.KV/Put", message(ByteString.copyFromUtf8(name)));
    }

    @Override
    public Held acquire(String name) {
        if (lease == 0) {
            lease = call("etcdserverpb.Lease/LeaseGrant", message(leaseSeconds))
                    .getField(2)
                    .getVarintList()
                    .get(0);
        }
        ByteString key = call("v3lockpb.Lock/Lock", message(ByteString.copyFromUtf8("locks/" + name), lease))
                .getField(2)
                .getLengthDelimitedList()
                .get(0);
        return new Held() {
            @Override
            public void release() {
                call("v3lockpb.Lock/Unlock", message(key));
            }

            @Override
            public boolean write(boolean isChecked) {
                Empty put = message(ByteString.copyFromUtf8(name));
                if (!isChecked) {
                    return call("etcdserverpb.KV/Put", put).hasField(1);
                }
                // An operation is a choice, in which the last field counts.
                Empty operation = message(ByteString.EMPTY, put.toByteString());
                return call(
                                "etcdserverpb.KV/Txn",
                                message(message(GREATER, VERSION, key, 0L).toByteString(), operation.toByteString()))
                        .hasField(2);
            }
        };
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
