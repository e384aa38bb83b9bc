using System.Collections.Immutable;
using Tsdb.Encoding.Bits;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Storage.Schema;

/// <summary>Encodes edits of the schema catalog, for the SCHEMA file and for other nodes.</summary>
/// <remarks>
/// <code>
///  edit: tenant | kind | 1 for a removal, else 0 | database | entry; numbers are zig-zag varints, texts a length and UTF-8
///  1 field:             measurement | name | owns its metric name | count of types | types
///  2 database tag:      measurement | label
///  3 policy:            name | duration | shard duration | replication | is default | is base | position
///  4 continuous query:  name | text | completed
///  5 dashboard:         ID | JSON
/// </code>
/// Authoritative: docs/formats.md#schema.
/// </remarks>
internal static class SchemaCodec
{
    private enum Kind
    {
        Field = 1,
        DatabaseTag = 2,
        Policy = 3,
        ContinuousQuery = 4,
        Dashboard = 5,
    }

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
            edits.Add(new SchemaEdit(tenant, new SchemaChange(database, ReadEntry(kind, ref reader), isRemoval)));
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
                    types = types.Add((FieldType)reader.Number((long)FieldType.Float64, (long)FieldType.Bool));
                }

                return new FieldEntry(measurement, name, types, owns);
            case Kind.DatabaseTag:
                return new DatabaseTagEntry(reader.String(), reader.String());
            case Kind.Policy:
                return new PolicyEntry(reader.String(), reader.Number(), reader.Number(), reader.Int32(), reader.Flag(), reader.Flag(), reader.Int32());
            case Kind.Dashboard:
                return new DashboardEntry(reader.String(), reader.String());
            default:
                return new ContinuousQueryEntry(reader.String(), reader.String(), reader.Number());
        }
    }

    private static void Write(SchemaEdit edit, PayloadBuilder payload)
    {
        (Kind Kind, string[] Texts, long[] Numbers) entry = edit.Change.Entry switch
        {
            FieldEntry field =>
                (Kind.Field, [field.Measurement, field.Name], [Of(field.OwnsMetricName), field.Types.Length, .. field.Types.Select(type => (long)type)]),
            DatabaseTagEntry tag => (Kind.DatabaseTag, [tag.Measurement, tag.Label], []),
            PolicyEntry policy => (Kind.Policy, [policy.Name],
                [policy.DurationNs, policy.ShardDurationNs, policy.Replication, Of(policy.IsDefault), Of(policy.IsBase), policy.Position]),
            ContinuousQueryEntry query => (Kind.ContinuousQuery, [query.Name, query.Text], [query.CompletedNs]),
            DashboardEntry dashboard => (Kind.Dashboard, [dashboard.Id, dashboard.Json], []),
            _ => throw new ArgumentException($"{edit.Change.Entry} has no encoding.", nameof(edit)),
        };
        payload.WriteZigZag(edit.Tenant.Value);
        payload.WriteZigZag((long)entry.Kind);
        payload.WriteZigZag(Of(edit.Change.IsRemoval));
        foreach (byte[] text in entry.Texts.Prepend(edit.Change.Database).Select(Text.UTF8.GetBytes))
        {
            payload.WriteZigZag(text.Length);
            payload.Write(text);
        }

        Array.ForEach(entry.Numbers, payload.WriteZigZag);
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

        public string String()
        {
            long length = Number(min: 0);
            int taken = (int)(length <= _payload.Length - _position ? length : Fail(0));
            _position += taken;
            return Text.UTF8.GetString(_payload.Slice(_position - taken, taken));
        }

        private long Fail(long result)
        {
            (HasFailed, _position) = (true, _payload.Length);
            return result;
        }
    }
}
