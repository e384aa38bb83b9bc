using System.Buffers.Binary;
using System.Security.Cryptography;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Groups;

/// <summary>Encodes a pushed group as state records: docs/formats/state-records.md#pushed-groups.</summary>
/// <remarks>A large group is written to parts under new keys first. Its own record lists them, and so commits the whole change.</remarks>
internal static class PushedRecords
{
    private const int FullPartBytes = 1 << 20;
    private const int PartKeyBytes = 16;
    private const byte PartPrefix = 0xff; // canonical labels never start with it

    /// <summary>Returns the records that set a group, or remove one without series, in the order in which they must be written.</summary>
    public static StateRecord[] Encode(TenantId tenant, GroupId id, IReadOnlyDictionary<LabelSet, PushedValue> series)
    {
        (List<StateRecord> parts, PayloadBuilder entries, PayloadBuilder header) = ([], new(), new());
        foreach ((LabelSet labels, PushedValue pushed) in series)
        {
            entries.WriteSized(labels.Canonical);
            entries.WriteSized(Text.UTF8.GetBytes(pushed.Family));
            entries.WriteDouble(pushed.Value);
            if (entries.LengthBytes >= FullPartBytes)
            {
                parts.Add(new(StateKind.PushedGroup, tenant, [PartPrefix, .. RandomNumberGenerator.GetBytes(PartKeyBytes - 1)], entries.Payload.ToArray()));
                entries.Clear();
            }
        }

        header.WriteSized([.. parts.SelectMany(part => part.Key)]);
        header.WriteSized(Text.UTF8.GetBytes(id.Tenant));
        return [.. parts, new(StateKind.PushedGroup, tenant, id.Key.Canonical.ToArray(), series.Count == 0 ? null : [.. header.Payload, .. entries.Payload])];
    }

    /// <summary>Returns the removals of the parts that are unused once a group's record is written, including those of interrupted changes.</summary>
    public static StateRecord[] Obsolete(StateTable present, StateRecord group)
    {
        StateRecord? former = present.Find(group.Tenant, group.Key);
        StateRecord[] others = PartsOf(group).Any() || PartsOf(former).Any() ? [.. present.Of(group.Tenant).Where(record => record != former)] : [];
        return [.. others.Where(IsPart).Except(others.SelectMany(PartsOf), StateRecord.ByKey).Select(part => part.AsRemoval())];
    }

    /// <summary>Decodes the groups. One that has lost a part to corruption, which is reported for the file, keeps its other series.</summary>
    public static IEnumerable<(TenantId Tenant, GroupId Id, Dictionary<LabelSet, PushedValue> Series)> Decode(StateRecord[] records)
    {
        var parts = records.Where(IsPart).ToHashSet(StateRecord.ByKey);
        foreach (StateRecord group in records.Where(record => !IsPart(record) && record.Value is not null))
        {
            ReadOnlySpan<byte> value = group.Value;
            _ = Take(ref value);
            var id = new GroupId(Text.UTF8.GetString(Take(ref value)), LabelSet.FromCanonical(group.Key));
            var series = new Dictionary<LabelSet, PushedValue>();
            ReadEntries(value, series);
            foreach (StateRecord wanted in PartsOf(group))
            {
                ReadEntries(parts.TryGetValue(wanted, out StateRecord? part) ? part.Value : [], series);
            }

            yield return (group.Tenant, id, series);
        }
    }

    private static bool IsPart(StateRecord record) => record.Key is [PartPrefix, ..];

    private static IEnumerable<StateRecord> PartsOf(StateRecord? group)
    {
        ReadOnlySpan<byte> value = group?.Value;
        return group?.Value is null || IsPart(group) ? [] : Take(ref value).ToArray().Chunk(PartKeyBytes).Select(key => group with { Key = key });
    }

    private static void ReadEntries(ReadOnlySpan<byte> entries, Dictionary<LabelSet, PushedValue> series)
    {
        for (string family = ""; !entries.IsEmpty; entries = entries[sizeof(double)..])
        {
            var labels = LabelSet.FromCanonical(Take(ref entries));
            family = Text.UTF8.GetString(Take(ref entries)) is var name && name != family ? name : family; // one string per family
            series[labels] = new PushedValue(family, BinaryPrimitives.ReadDoubleLittleEndian(entries));
        }
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest)
    {
        int end = 0;
        rest = PayloadBuilder.TryReadSized(rest, ref end, out ReadOnlySpan<byte> bytes) ? rest[end..] : throw new InvalidDataException("Invalid pushed group.");
        return bytes;
    }
}
