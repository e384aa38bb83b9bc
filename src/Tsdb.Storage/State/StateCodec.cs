using Tsdb.Codecs.Bits;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.State;

/// <summary>Encodes state records for the WAL, the file STATE and other nodes.</summary>
/// <remarks>
/// <code>
///  record: kind | tenant | virtual shard + 1, or 0 | length of the key | length of the value + 1, or 0 | key | value; numbers are varints
/// </code>
/// Authoritative: docs/formats/state-records.md#state-records.
/// </remarks>
internal static class StateCodec
{
    /// <summary>The limit of a key and its value together, so that any batch fits a WAL record.</summary>
    public const int MaxRecordBytes = 12 << 20;

    private const int FullBatchBytes = 1 << 20;

    /// <summary>Encodes records in batches of about 1 MiB.</summary>
    public static IEnumerable<byte[]> Encode(IEnumerable<StateRecord> records)
    {
        var batch = new PayloadBuilder();
        foreach (StateRecord record in records)
        {
            batch.WriteVarint((uint)record.Kind);
            batch.WriteVarint(record.Tenant.Value);
            batch.WriteVarint((uint)(record.Shard?.Value + 1 ?? 0));
            batch.WriteVarint((uint)record.Key.Length);
            batch.WriteVarint((uint)(record.Value?.Length + 1 ?? 0));
            batch.Write(record.Key);
            batch.Write(record.Value);
            if (batch.LengthBytes >= FullBatchBytes)
            {
                yield return batch.Payload.ToArray();
                batch.Clear();
            }
        }

        if (batch.LengthBytes > 0)
        {
            yield return batch.Payload.ToArray();
        }
    }

    /// <exception cref="CorruptionException">The bytes are not a batch.</exception>
    public static List<StateRecord> Decode(ReadOnlySpan<byte> batch) =>
        TryDecode(batch) ?? throw new CorruptionException("A message of another node", 0, "the state records are invalid");

    /// <summary>Decodes a batch; null if it is not valid. A kind that this release does not know is kept.</summary>
    public static List<StateRecord>? TryDecode(ReadOnlySpan<byte> batch)
    {
        var records = new List<StateRecord>();
        for (int at = 0; at < batch.Length;)
        {
            if (!Varint.TryReadCount(batch, ref at, byte.MaxValue, out int kind) || !Varint.TryRead(batch, ref at, out ulong tenant) || tenant > uint.MaxValue
                || !Varint.TryReadCount(batch, ref at, VirtualShard.Count, out int shard) || !Varint.TryReadCount(batch, ref at, batch.Length, out int key)
                || !Varint.TryReadCount(batch, ref at, batch.Length, out int value) || key + Math.Max(0, value - 1) > batch.Length - at)
            {
                return null;
            }

            byte[]? content = value == 0 ? null : batch.Slice(at + key, value - 1).ToArray();
            records.Add(new StateRecord((StateKind)kind, new TenantId((uint)tenant), batch.Slice(at, key).ToArray(), content)
            {
                Shard = shard == 0 ? null : new VirtualShard((ushort)(shard - 1)),
            });
            at += key + (content?.Length ?? 0);
        }

        return records;
    }
}
