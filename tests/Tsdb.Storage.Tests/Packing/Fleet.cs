using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Schema;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Packing;

/// <summary>A row of the measurement <c>m</c>. A null field is absent, and so is an empty tag.</summary>
internal sealed record FleetRow(string Id, string Zone, long TimeNs, double? Speed, string? Status);

/// <summary>Writes and reads a table with many short series, as the line protocol writer and SQL do.</summary>
internal static class Fleet
{
    public static readonly StorageOptions Packed = new() { Packing = new PackingOptions { MinTagSets = 2, GroupRows = 8 } };
    public static readonly RowField[] Fields = [new("m_speed", "", IsTyped: false), new("m_status", "status", IsTyped: true)];

    /// <summary>Returns some rows of each vehicle. The tag <c>Zone</c> sorts before the metric name, and some vehicles lack it.</summary>
    public static FleetRow[] Rows(int vehicles, int rowsEach, long startNs = 0, long stepNs = Timestamps.NsPerSecond) =>
    [
        .. from vehicle in Enumerable.Range(0, vehicles)
           from row in Enumerable.Range(0, rowsEach)
           let n = (vehicle * rowsEach) + row
           select new FleetRow(
               $"v{vehicle}", vehicle % 3 == 0 ? "" : $"z{vehicle % 2}", startNs + (row * stepNs) + vehicle,
               n % 5 == 1 ? null : n / 4.0, n % 5 == 3 || (vehicle % 4 == 3 && n % 5 != 1) ? null : $"s{n % 3}"),
    ];

    public static TenantStore Tenant(this EngineHarness harness, uint id = 0) => harness.Engine.Tenant(new TenantId(id));

    public static async Task WriteRowsAsync(this TenantStore tenant, IEnumerable<FleetRow> rows)
    {
        FieldEntry[] fields = [new("m", "speed", [FieldType.Float64], OwnsMetricName: true), new("m", "status", [FieldType.Text], OwnsMetricName: false)];
        await tenant.Schema.ChangeAsync([.. fields.Select(field => new SchemaChange("db", field))], CancellationToken.None);
        var batch = new WriteBatch(tenant.Appender.ShardCount);
        foreach (FleetRow row in rows)
        {
            (string, string)[] tags = row.Zone is "" ? [("id", row.Id)] : [("id", row.Id), ("Zone", row.Zone)];
            if (row.Speed is { } speed)
            {
                batch.Add(tenant.Appender.Resolve(LabelSet.OfMetric("m_speed", tags).Canonical), row.TimeNs, speed);
            }

            if (row.Status is { } status)
            {
                SeriesHandle series = tenant.TypedAppender.Resolve(TypedSamples.Status(tags).Canonical);
                batch.AddOpaque(series, row.TimeNs, [OpaqueValue.TextTag, .. System.Text.Encoding.UTF8.GetBytes(status)]);
            }
        }

        tenant.Appender.Append(batch);
        await tenant.Appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
    }

    /// <summary>Reads the series of both fields, and joins them.</summary>
    public static List<FleetRow> ReadBySeries(this TenantStore tenant, ReadingNotes? notes = null) =>
        tenant.ReadBySeries(new SeriesSelection([], TimeRange.All) { Notes = notes });

    /// <summary>Like the other overload, for a selection that has only series of this table.</summary>
    public static List<FleetRow> ReadBySeries(this TenantStore tenant, SeriesSelection all)
    {
        List<FleetRow> values = [];
        using (ISeriesCursor cursor = tenant.Series.Select(all, CancellationToken.None))
        {
            while (cursor.MoveNext())
            {
                while (cursor.Columns.MoveNext())
                {
                    (long[] timesNs, double[] speeds) = (new long[cursor.Columns.Current.Count], new double[cursor.Columns.Current.Count]);
                    cursor.Columns.Read(timesNs, speeds);
                    values.AddRange(timesNs.Zip(speeds, (timeNs, speed) => RowOf(cursor.Labels, timeNs) with { Speed = speed }));
                }
            }
        }

        using (ISeriesCursor cursor = tenant.TypedSeries.Select(all, CancellationToken.None))
        {
            while (cursor.MoveNext())
            {
                while (cursor.Histograms.MoveNext())
                {
                    values.Add(RowOf(cursor.Labels, cursor.Histograms.TimestampNs) with { Status = OpaqueValue.Decode(cursor.Histograms.Encoded).AsString() });
                }
            }
        }

        return Merge(values);
    }

    /// <summary>Reads the table as rows, all of which must be packed.</summary>
    public static List<FleetRow> ReadByRows(this TenantStore tenant, ReadingNotes? notes = null)
    {
        using IReadPoint? point = tenant.Series.TakeReadPoint();
        return tenant.ReadByRows(new RowQuery(new SeriesSelection([], TimeRange.All) { ReadPoint = point, Notes = notes }, Fields));
    }

    /// <summary>Like the other overload, for any of <see cref="Fields"/>.</summary>
    public static List<FleetRow> ReadByRows(this TenantStore tenant, RowQuery query)
    {
        using IRowSet rows = tenant.Series.SelectRows(query, CancellationToken.None) ?? throw new AssertionException("The table is not packed.");
        Assert.That(rows.Periods.Any(period => period.IsBySeries), Is.False);
        List<FleetRow> found = [];
        IRowReader reader = rows.OpenReader();
        foreach (int piece in rows.Periods.SelectMany(period => Enumerable.Range(period.FirstPiece, period.PieceCount)))
        {
            int count = reader.MoveTo(piece);
            RowColumn?[] columns = Array.ConvertAll(Fields, field => Array.IndexOf(query.Fields, field) is >= 0 and int index ? reader.ReadField(index) : null);
            (RowColumn? speeds, RowColumn? statuses, RowColumn tags) = (columns[0], columns[1], reader.ReadTagSets(names: null));
            found.AddRange(Enumerable.Range(0, count).Select(row => RowOf(EntryOf(tags, row).AsSpan(1), reader.ReadTimes()[row]) with
            {
                Speed = speeds?.IsPresent[row] == true ? BitConverter.Int64BitsToDouble(speeds.Bits[row]) : null,
                Status = statuses?.IsPresent[row] == true ? OpaqueValue.Decode(EntryOf(statuses, row)).AsString() : null,
            }));
        }

        found.RemoveAll(row => row is { Speed: null, Status: null });
        Assert.That(found.DistinctBy(row => (row.Id, row.TimeNs)).Count(), Is.EqualTo(found.Count), "A row was returned in parts.");
        return Merge(found);

        static byte[] EntryOf(RowColumn column, int row) => column.Entries.EntryAt((int)column.Bits[row]).ToArray();
    }

    /// <summary>Returns the rows that some writes leave, sorted.</summary>
    public static List<FleetRow> Merge(IEnumerable<FleetRow> writes) =>
    [
        .. writes.GroupBy(row => (row.Id, row.Zone, row.TimeNs))
            .Select(same => same.Aggregate((old, later) => old with { Speed = later.Speed ?? old.Speed, Status = later.Status ?? old.Status }))
            .OrderBy(row => row.Id, StringComparer.Ordinal).ThenBy(row => row.TimeNs),
    ];

    /// <summary>Asserts that both ways of reading return the rows that some writes leave.</summary>
    public static void AssertRows(this TenantStore tenant, IEnumerable<FleetRow> writes)
    {
        Assert.That(tenant.ReadBySeries(), Is.EqualTo(Merge(writes)));
        Assert.That(tenant.ReadByRows(), Is.EqualTo(Merge(writes)));
    }

    public static BlockMeta[] Metas(InMemoryFileSystem disk) =>
        [.. disk.List("/data/blocks").Select(block => BlockMetaFile.Read(disk, $"/data/blocks/{block}/meta.json"))];

    private static FleetRow RowOf(ReadOnlySpan<byte> canonicalLabels, long timeNs)
    {
        var labels = LabelSet.FromCanonical(canonicalLabels);
        return new FleetRow(labels["id"], labels["Zone"], timeNs, Speed: null, Status: null);
    }
}
