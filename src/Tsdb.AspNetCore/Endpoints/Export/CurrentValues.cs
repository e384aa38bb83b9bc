using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Point = (Tsdb.Model.Labels.LabelSet Series, long TimestampNs);

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Reads strings, and the exact copies of the wide integers that queries return. An import of an outdated copy would replace its float.</summary>
/// <remarks>Copies are compared in batches, since each selection is a call to every shard group.</remarks>
internal sealed class CurrentValues(OpenDatabase database, SeriesSelection[] selections, SeriesSchemas schemas, CancellationToken cancellationToken)
{
    private const int MaxBatchSeries = 1000;
    private const int MaxBatchValues = 50_000;

    private readonly SeriesSelection _any = selections[0] with { Matchers = [] };

    /// <summary>Returns the wanted values of the cursor's current series, which has these labels.</summary>
    public delegate IEnumerable<(long TimestampNs, FieldValue Value)> SeriesReader(LabelSet series, ISeriesCursor cursor);

    private ISeriesSource Typed => database.Data.TypedSeries;

    /// <summary>Returns those values of a reader that are current, each with the labels of its typed series.</summary>
    public IEnumerable<(LabelSet Series, long TimestampNs, FieldValue Value)> Read(SeriesReader read)
    {
        SeriesSelection[] colocated = Array.ConvertAll(selections, one => one with { Matchers = [.. one.Matchers, ColocatedCopies.Only] });
        IEnumerable<Copy> current = InBatches(selections, read, KeepCurrent).Concat(InBatches(colocated, read, KeepUncopied));
        return current.Select(one => (one.Series, one.TimestampNs, one.Value));
    }

    private static bool Matches(FieldValue copy, FieldValue number) => copy.IsNumber && number.IsNumber && copy.AsDouble() == number.AsDouble();

    // Strings need no comparison, and are not held.
    private IEnumerable<Copy> InBatches(SeriesSelection[] selected, SeriesReader read, Func<List<Copy>, IEnumerable<Copy>> compare)
    {
        (List<Copy> batch, int seriesCount) = ([], 0);
        foreach (ISeriesCursor cursor in SelectedSeries.Of(Typed, selected, cancellationToken))
        {
            (LabelSet series, LabelSet ofFloat) = NamesOf(cursor.Labels);
            seriesCount++;
            foreach ((long timestampNs, FieldValue value) in read(series, cursor))
            {
                var copy = new Copy(series, ofFloat, timestampNs, value);
                if (!value.IsNumber)
                {
                    yield return copy;
                    continue;
                }

                batch.Add(copy);
                if (batch.Count == MaxBatchValues || seriesCount >= MaxBatchSeries)
                {
                    foreach (Copy kept in compare(batch))
                    {
                        yield return kept;
                    }

                    (batch, seriesCount) = ([], 0);
                }
            }
        }

        foreach (Copy kept in compare(batch))
        {
            yield return kept;
        }
    }

    private IEnumerable<Copy> KeepCurrent(List<Copy> copies)
    {
        Dictionary<Point, FieldValue> floats = FloatsOf(copies);
        List<Copy> outdated = copies.FindAll(copy => floats.TryGetValue(copy.OfFloat, out FieldValue number) && !Matches(copy.Value, number));
        Dictionary<Point, FieldValue> colocated =
            SamplesAt.Values(Typed, outdated.ConvertAll(copy => copy.OfFloat), _any with { Matchers = [ColocatedCopies.Only] }, cancellationToken);

        // Shard groups have no common read point, so a colocated copy can be newer than the float that was read before it.
        Dictionary<Point, FieldValue> newer = FloatsOf(outdated.FindAll(copy => colocated.ContainsKey(copy.OfFloat)));
        return copies.Except(outdated).Concat(
            from copy in outdated
            let other = colocated.GetValueOrDefault(copy.OfFloat)
            where Matches(other, floats[copy.OfFloat]) || (other.IsNumber && newer.GetValueOrDefault(copy.OfFloat) != floats[copy.OfFloat])
            select copy with { Value = other });
    }

    // The write of these was interrupted before their exact copies.
    private IEnumerable<Copy> KeepUncopied(List<Copy> colocated)
    {
        Dictionary<Point, FieldValue> copies = SamplesAt.Values(Typed, colocated.ConvertAll(copy => (copy.Series, copy.TimestampNs)), _any, cancellationToken);
        List<Copy> uncopied = colocated.FindAll(copy => !copies.ContainsKey((copy.Series, copy.TimestampNs)));
        Dictionary<Point, FieldValue> floats = FloatsOf(uncopied);
        return uncopied.Where(copy => Matches(copy.Value, floats.GetValueOrDefault(copy.OfFloat)));
    }

    private Dictionary<Point, FieldValue> FloatsOf(List<Copy> copies) =>
        SamplesAt.Floats(database.Data.Series, copies.ConvertAll(copy => copy.OfFloat), _any, cancellationToken);

    private (LabelSet Series, LabelSet OfFloat) NamesOf(ReadOnlySpan<byte> typed)
    {
        LabelSet labels = ColocatedCopies.Contains(typed) ? ColocatedCopies.FloatOf(typed) : LabelSet.FromTrusted(typed);
        string owner = schemas.Of(labels).Owners.GetValueOrDefault(labels.MetricName)?.Name ?? "";
        return labels[SchemaNames.FieldLabel] is "" ? (SchemaNames.WithField(labels, owner), labels)
            : (labels, labels[SchemaNames.FieldLabel] == owner ? SchemaNames.WithField(labels, "") : labels);
    }

    private readonly record struct Copy(LabelSet Series, LabelSet FloatSeries, long TimestampNs, FieldValue Value)
    {
        public Point OfFloat => (FloatSeries, TimestampNs);
    }
}
