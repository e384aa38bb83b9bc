using System.Collections.Immutable;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Schema;

/// <summary>Encodes edits of the schema catalog, for the SCHEMA file and for other nodes.</summary>
/// <remarks>
/// <code>
///  edit: tenant | kind | 1 for a removal, else 0 | database | entry; numbers are zig-zag varints, texts a length and UTF-8
///  1 field:             measurement | name | owns its metric name | count of types | types
///  2 database tag:      measurement | label
///    or tag:            its TagText | an empty text
///    or mapping:        its TagText | JSON
///    or rule:           its TagText | the name of the rule
///  3 policy:            name | duration | shard duration | replication | is default | is base | position
///  4 continuous query:  name | text | completed
///  5 dashboard:         ID | JSON
/// </code>
/// A field or policy may be followed by an extension. It has the form of the removal of a dashboard without an ID, which release 0.3.0 skips:
/// <code>
///  of a field:   1 | count of earlier types | periods: policy label | type | first time | last time
///  of a policy:  1 | owner | is qualified | its data
/// </code>
/// Authoritative: docs/formats/state-records.md#schema.
/// </remarks>
internal static class SchemaCodec
{
    private const int ExtensionVersion = 1;

    private enum Kind
    {
        Field = 1,
        DatabaseTag = 2,
        Policy = 3,
        ContinuousQuery = 4,
        Dashboard = 5,
    }

    private static ReadOnlySpan<byte> ExtensionStart => [0, 2 * (int)Kind.Dashboard, 2, 0, 0];

    /// <summary>Encodes edits as payloads of whole edits.</summary>
    /// <param name="edits">The edits.</param>
    /// <param name="fullBytes">The length at which a payload ends.</param>
    public static IEnumerable<byte[]> Encode(IEnumerable<SchemaEdit> edits, int fullBytes)
    {
        var payload = new PayloadBuilder();
        foreach (SchemaEdit edit in edits)
        {
            Write(edit, payload);
            if (payload.LengthBytes >= fullBytes)
            {
                yield return payload.Payload.ToArray();
                payload.Clear();
            }
        }

        if (payload.LengthBytes > 0)
        {
            yield return payload.Payload.ToArray();
        }
    }

    /// <summary>Decodes a payload; null if it is not valid. Safe on any bytes.</summary>
    public static List<SchemaEdit>? Decode(ReadOnlySpan<byte> payload)
    {
        var edits = new List<SchemaEdit>();
        var reader = new Reader(payload);
        while (!reader.IsAtEnd)
        {
            var tenant = new TenantId((uint)reader.Number(0, uint.MaxValue));
            var kind = (Kind)reader.Number((long)Kind.Field, (long)Kind.Dashboard);
            (bool isRemoval, string database) = (reader.Flag(), reader.String());
            SchemaEntry plain = ReadEntry(kind, ref reader);
            if ((plain is FieldEntry or PolicyEntry && reader.TrySkip(ExtensionStart) ? Extend(plain, new Reader(reader.Bytes())) : plain) is not { } entry)
            {
                return null;
            }

            edits.Add(new SchemaEdit(tenant, new SchemaChange(database, entry, isRemoval)));
        }

        return reader.HasFailed ? null : edits;
    }

    private static SchemaEntry ReadEntry(Kind kind, ref Reader reader)
    {
        switch (kind)
        {
            case Kind.Field:
                (string measurement, string name, bool owns) = (reader.String(), reader.String(), reader.Flag());
                ImmutableArray<FieldType> types = [];
                for (long left = reader.Number(0, (long)FieldType.Bool); left > 0; left--)
                {
                    types = types.Add(reader.Type());
                }

                return new FieldEntry(measurement, name, types, owns);
            case Kind.DatabaseTag:
                var tag = new DatabaseTagEntry(reader.String(), reader.String());
                return TagText.Read(tag);
            case Kind.Policy:
                return new PolicyEntry(reader.String(), reader.Number(), reader.Number(), reader.Int32(), reader.Flag(), reader.Flag(), reader.Int32());
            case Kind.Dashboard:
                return new DashboardEntry(reader.String(), reader.String());
            default:
                return new ContinuousQueryEntry(reader.String(), reader.String(), reader.Number());
        }
    }

    private static SchemaEntry? Extend(SchemaEntry entry, Reader reader)
    {
        reader.Number(ExtensionVersion, ExtensionVersion);
        if (entry is FieldEntry field)
        {
            (int earlier, List<TypePeriod> periods) = ((int)reader.Number(0, field.Types.Length), []);
            while (!reader.IsAtEnd)
            {
                periods.Add(new TypePeriod(reader.String(), reader.Type(), new TimeRange(reader.Number(), reader.Number())));
            }

            return reader.HasFailed ? null : field with { EarlierTypeCount = earlier, Periods = [.. periods] };
        }

        PolicyEntry policy =
            (PolicyEntry)entry with { Owner = reader.String(), IsQualified = reader.Flag(), Data = (BaseData)reader.Number(0, (long)BaseData.Adopted) };
        string prefix = policy.IsQualified ? $"{policy.Owner}/" : "";
        return reader.HasFailed || !policy.Name.StartsWith(prefix, StringComparison.Ordinal) ? null : policy with { Name = policy.Name[prefix.Length..] };
    }

    private static void Write(SchemaEdit edit, PayloadBuilder payload)
    {
        (Kind Kind, string[] Texts, long[] Numbers) entry = edit.Change.Entry switch
        {
            FieldEntry field =>
                (Kind.Field, [field.Measurement, field.Name], [Of(field.OwnsMetricName), field.Types.Length, .. field.Types.Select(type => (long)type)]),
            DatabaseTagEntry tag => (Kind.DatabaseTag, [tag.Measurement, tag.Label], []),
            TagEntry tag => (Kind.DatabaseTag, [TagText.Write(tag), ""], []),
            MappingEntry mapping => (Kind.DatabaseTag, [TagText.Write(mapping), mapping.Json], []),
            DuplicatesEntry rule => (Kind.DatabaseTag, [TagText.Write(rule), rule.Rule is { } own ? RuleChoice.NameOf(own) : ""], []),
            PolicyEntry policy => (Kind.Policy, [policy.Key],
                [policy.DurationNs, policy.ShardDurationNs, policy.Replication, Of(policy.IsDefault), Of(policy.IsBase), policy.Position]),
            ContinuousQueryEntry query => (Kind.ContinuousQuery, [query.Name, query.Text], [query.CompletedNs]),
            DashboardEntry dashboard => (Kind.Dashboard, [dashboard.Id, dashboard.Json], []),
            _ => throw new ArgumentException($"{edit.Change.Entry} has no encoding.", nameof(edit)),
        };
        payload.WriteZigZag(edit.Tenant.Value);
        payload.WriteZigZag((long)entry.Kind);
        payload.WriteZigZag(Of(edit.Change.IsRemoval));
        foreach (string text in entry.Texts.Prepend(edit.Change.Database))
        {
            WriteBytes(Text.UTF8.GetBytes(text), payload);
        }

        Array.ForEach(entry.Numbers, payload.WriteZigZag);
        if (edit.Change.Entry is FieldEntry { Periods.IsEmpty: false } or (PolicyEntry and not PolicyEntry { Owner: "", Data: BaseData.Own }))
        {
            payload.Write(ExtensionStart);
            WriteBytes(ExtensionOf(edit.Change.Entry).Payload, payload);
        }
    }

    private static PayloadBuilder ExtensionOf(SchemaEntry entry)
    {
        var extension = new PayloadBuilder();
        extension.WriteZigZag(ExtensionVersion);
        if (entry is PolicyEntry policy)
        {
            WriteBytes(Text.UTF8.GetBytes(policy.Owner), extension);
            Array.ForEach([Of(policy.IsQualified), (long)policy.Data], extension.WriteZigZag);
        }
        else if (entry is FieldEntry field)
        {
            extension.WriteZigZag(field.EarlierTypeCount);
            foreach (TypePeriod period in field.Periods)
            {
                WriteBytes(Text.UTF8.GetBytes(period.Policy), extension);
                Array.ForEach([(long)period.Type, period.Range.MinTimeNs, period.Range.MaxTimeNs], extension.WriteZigZag);
            }
        }

        return extension;
    }

    private static void WriteBytes(ReadOnlySpan<byte> bytes, PayloadBuilder payload)
    {
        payload.WriteZigZag(bytes.Length);
        payload.Write(bytes);
    }

    private static long Of(bool flag) => flag ? 1 : 0;

    // After a failure it is at the end, and returns the smallest valid values.
    private ref struct Reader(ReadOnlySpan<byte> payload)
    {
        private readonly ReadOnlySpan<byte> _payload = payload;
        private int _position;

        public bool HasFailed { get; private set; }

        public readonly bool IsAtEnd => _position == _payload.Length;

        public long Number(long min = long.MinValue, long max = long.MaxValue) =>
            Varint.TryReadZigZag(_payload, ref _position, out long number) && number >= min && number <= max ? number : Fail(min);

        public int Int32() => (int)Number(int.MinValue, int.MaxValue);

        public bool Flag() => Number(0, 1) == 1;

        public FieldType Type() => (FieldType)Number((long)FieldType.Float64, (long)FieldType.Bool);

        public string String() => Text.UTF8.GetString(Bytes());

        public bool TrySkip(ReadOnlySpan<byte> expected)
        {
            bool isNext = _payload[_position..].StartsWith(expected);
            _position += isNext ? expected.Length : 0;
            return isNext;
        }

        public ReadOnlySpan<byte> Bytes()
        {
            long length = Number(min: 0);
            int taken = (int)(length <= _payload.Length - _position ? length : Fail(0));
            _position += taken;
            return _payload.Slice(_position - taken, taken);
        }

        private long Fail(long result)
        {
            (HasFailed, _position) = (true, _payload.Length);
            return result;
        }
    }
}
