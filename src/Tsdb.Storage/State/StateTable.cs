using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.State;

/// <summary>The present records of one kind, in the order in which they were written. Not thread-safe.</summary>
internal sealed class StateTable
{
    private const int OverheadBytes = 200; // objects, references and a dictionary slot

    private readonly LinkedList<StateRecord> _records = [];
    private readonly Dictionary<TenantId, Part> _parts = [];

    public IReadOnlyCollection<StateRecord> Records => _records;

    /// <summary>The approximate memory of the records.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>A hash of the records that does not depend on their order; 0 if there are none.</summary>
    public UInt128 Hash { get; private set; }

    /// <summary>The number of changes so far.</summary>
    public long Version { get; private set; }

    public static long SizeOf(StateRecord? record) => record?.Value is { } value ? OverheadBytes + value.Length : 0;

    public long SizeOf(TenantId tenant) => _parts.GetValueOrDefault(tenant)?.SizeBytes ?? 0;

    public int CountOf(TenantId tenant) => _parts.GetValueOrDefault(tenant)?.Nodes.Count ?? 0;

    /// <summary>Returns the records of a tenant, unordered.</summary>
    public IEnumerable<StateRecord> Of(TenantId tenant) => _parts.GetValueOrDefault(tenant)?.Nodes.Values.Select(node => node.Value) ?? [];

    /// <summary>Returns the records of the tenant that has the most records, or else bytes, oldest first. Among equals, it is the preferred tenant.</summary>
    public IEnumerable<StateRecord> OfLargest(bool byCount, TenantId preferred)
    {
        (TenantId tenant, Part part) =
            _parts.MaxBy(entry => (2 * (byCount ? entry.Value.Nodes.Count : entry.Value.SizeBytes)) + (entry.Key == preferred ? 1 : 0));
        for (var node = part.Oldest ??= FirstOf(tenant, _records.First); node is not null; node = FirstOf(tenant, node.Next))
        {
            yield return node.Value;
        }
    }

    public StateRecord? Find(TenantId tenant, ReadOnlySpan<byte> key) =>
        _parts.TryGetValue(tenant, out Part? part) && part.Nodes.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var node) ? node.Value : null;

    /// <summary>Returns false if a record would have no effect.</summary>
    public bool IsChangedBy(StateRecord record) =>
        Find(record.Tenant, record.Key) is { } known ? record.Value?.AsSpan().SequenceEqual(known.Value) != true : record.Value is not null;

    public void Apply(StateRecord record)
    {
        Part part = CollectionsMarshal.GetValueRefOrAddDefault(_parts, record.Tenant, out _) ??= new Part();
        if (part.Nodes.Remove(record.Key, out LinkedListNode<StateRecord>? former))
        {
            part.Oldest = part.Oldest == former ? FirstOf(record.Tenant, former.Next) : part.Oldest;
            _records.Remove(former);
        }

        if (record.Value is not null)
        {
            part.Nodes.Add(record.Key, _records.AddLast(record));
        }

        long addedBytes = SizeOf(record) - SizeOf(former?.Value);
        part.SizeBytes += addedBytes;
        SizeBytes += addedBytes;
        Hash += HashOf(record) - HashOf(former?.Value);
        Version++;
    }

    private static LinkedListNode<StateRecord>? FirstOf(TenantId tenant, LinkedListNode<StateRecord>? from)
    {
        while (from is not null && from.Value.Tenant != tenant)
        {
            from = from.Next;
        }

        return from;
    }

    private static UInt128 HashOf(StateRecord? record) =>
        record?.Value is { } value ? XxHash128.HashToUInt128(value, (long)XxHash3.HashToUInt64(record.Key, record.Tenant.Value)) : 0;

    private sealed class Part
    {
        public Dictionary<byte[], LinkedListNode<StateRecord>> Nodes { get; } = new(BytesComparer.Instance);

        public long SizeBytes { get; set; }

        public LinkedListNode<StateRecord>? Oldest { get; set; } // null until an eviction needs it
    }
}
