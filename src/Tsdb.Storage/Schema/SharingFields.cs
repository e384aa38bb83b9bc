using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;
using Point = (Tsdb.Model.Labels.LabelSet Series, long TimestampNs);

namespace Tsdb.Storage.Schema;

/// <summary>The two series of a tag set in a field that has strings and integers, both as written.</summary>
/// <param name="Typed">Has the strings and the exact copies.</param>
/// <param name="Floats">Has the numbers.</param>
internal sealed record SharingSeries(LabelSet Typed, LabelSet Floats);

/// <summary>Finds the exact copies that strings are about to replace (<see cref="FieldEntry.SharesTypedSeries"/>). Safe for concurrent use.</summary>
/// <param name="catalog">A tenant's catalog.</param>
/// <param name="floats">Its main namespace.</param>
/// <param name="typed">Its typed namespace.</param>
internal sealed class SharingFields(SchemaView catalog, ISeriesSource floats, ISeriesSource typed)
{
    /// <summary>True if the tenant has such a field.</summary>
    public bool Exist => catalog.SharingFieldCount > 0;

    /// <summary>Returns null unless a stored series is the typed one of such a field.</summary>
    public SharingSeries? Find(ReadOnlySpan<byte> stored)
    {
        if (SeriesNamespace.KindOf(stored) != NamespaceKind.Typed || ColocatedCopies.Contains(stored))
        {
            return null;
        }

        var labels = LabelSet.FromTrusted(SeriesNamespace.AsWritten(stored));
        string name = labels[SchemaNames.FieldLabel];
        string measurement = SchemaNames.MeasurementOf(labels.MetricName, name);

        // Where databases share their series, the database label is only a tag.
        FieldEntry? field = FieldIn(labels[SchemaNames.DatabaseLabel]) ?? FieldIn("");
        if (field is not { SharesTypedSeries: true })
        {
            return null;
        }

        return new SharingSeries(labels, field.OwnsMetricName ? SchemaNames.WithField(labels, "") : labels);

        FieldEntry? FieldIn(string database) => catalog.ReadCached(database).FieldsOf(measurement).GetValueOrDefault(name);
    }

    /// <summary>Returns the stored exact copies at the times of some strings, each with the labels of its float. Outdated copies are omitted.</summary>
    /// <param name="strings">The strings.</param>
    /// <param name="shards">The virtual shards of both series of each; null to read all.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    /// <exception cref="Model.Errors.UnavailableException">A storage tier or a shard group that may have such a copy is unavailable.</exception>
    public List<(LabelSet Floats, long TimestampNs, byte[] Encoded)> FindCopies(
        List<(SharingSeries Series, long TimestampNs)> strings, ShardSet? shards, CancellationToken cancellationToken)
    {
        // The notes tolerate corruption: a block whose metadata is lost claims all time, and must not stop every write.
        var any = new SeriesSelection([], TimeRange.All) { AsWritten = true, Shards = shards, Notes = new ReadingNotes() };
        Dictionary<Point, FieldValue> wide =
            SamplesAt.WideFloats(floats, strings.ConvertAll(one => (one.Series.Floats, one.TimestampNs)), any, cancellationToken);
        var atWide = strings.FindAll(one => wide.ContainsKey((one.Series.Floats, one.TimestampNs)));
        Dictionary<Point, FieldValue> copies = SamplesAt.Values(typed, atWide.ConvertAll(one => (one.Series.Typed, one.TimestampNs)), any, cancellationToken);
        return
        [
            .. from one in atWide
               let copy = copies.GetValueOrDefault((one.Series.Typed, one.TimestampNs))
               where copy.IsNumber && copy.AsDouble() == wide[(one.Series.Floats, one.TimestampNs)].AsDouble()
               select (one.Series.Floats, one.TimestampNs, OpaqueValue.EncodeInteger(copy)),
        ];
    }
}
