using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Reads strings, and the exact copies of the wide integers that queries return. An import of an outdated copy would replace its float.</summary>
internal sealed class CurrentValues(
    OpenDatabase database, SeriesSelection[] selections, Func<LabelSet, DatabaseSchema> schemaOf, CancellationToken cancellationToken)
{
    private readonly SeriesSelection _any = selections[0] with { Matchers = [] };

    private ISeriesSource Typed => database.Data.TypedSeries;

    /// <summary>Returns each typed series with its values, which must be read before the next series. A series can occur twice.</summary>
    public IEnumerable<(LabelSet Series, IEnumerable<(long TimestampNs, FieldValue Value)> Values)> Read()
    {
        foreach (ISeriesCursor cursor in SelectedSeries.Of(Typed, selections, cancellationToken))
        {
            var series = LabelSet.FromTrusted(cursor.Labels);
            yield return (series, ReadCurrent(cursor, series));
        }

        SeriesSelection[] colocated = Array.ConvertAll(selections, one => one with { Matchers = [.. one.Matchers, ColocatedCopies.Only] });
        foreach (ISeriesCursor cursor in SelectedSeries.Of(Typed, colocated, cancellationToken))
        {
            LabelSet ofFloat = ColocatedCopies.FloatOf(cursor.Labels);
            LabelSet series = ofFloat[SchemaNames.FieldLabel] is "" ? WithField(ofFloat, OwnerOf(ofFloat)) : ofFloat;
            yield return (series, ReadUncopied(cursor, series, ofFloat));
        }
    }

    private static LabelSet WithField(LabelSet series, string field) => LabelSet.Of(
        [.. from label in series where label.Name != SchemaNames.FieldLabel select (label.Name, label.Value), (SchemaNames.FieldLabel, field)]);

    private static bool Matches(FieldValue copy, FieldValue number) => copy.IsNumber && number.IsNumber && copy.AsDouble() == number.AsDouble();

    private IEnumerable<(long, FieldValue)> ReadCurrent(ISeriesCursor copies, LabelSet series)
    {
        LabelSet ofFloat = OwnerOf(series) == series[SchemaNames.FieldLabel] ? WithField(series, "") : series;
        using Seeker floats = FloatsOf(ofFloat, _any);
        using var colocated = new Seeker(OneSeries.Values(Typed, ofFloat, _any with { Matchers = [ColocatedCopies.Only] }, cancellationToken));
        foreach ((long timestampNs, FieldValue value) in OneSeries.ValuesAt(copies))
        {
            if (!value.IsNumber || floats.At(timestampNs) is not { IsNumber: true } number || Matches(value, number))
            {
                yield return (timestampNs, value);
            }
            else if (colocated.At(timestampNs) is { IsNumber: true } other
                && (Matches(other, number) || (other != value && HasChanged(ofFloat, timestampNs, number))))
            {
                yield return (timestampNs, other);
            }
        }
    }

    // The write of these was interrupted before their exact copies.
    private IEnumerable<(long, FieldValue)> ReadUncopied(ISeriesCursor colocated, LabelSet series, LabelSet ofFloat)
    {
        using var copies = new Seeker(OneSeries.Values(Typed, series, _any, cancellationToken));
        using Seeker floats = FloatsOf(ofFloat, _any);
        foreach ((long timestampNs, FieldValue value) in OneSeries.ValuesAt(colocated))
        {
            if (copies.At(timestampNs).IsNull && Matches(value, floats.At(timestampNs)))
            {
                yield return (timestampNs, value);
            }
        }
    }

    // Shard groups have no common read point, so a copy can be newer than the float that was read before it.
    private bool HasChanged(LabelSet ofFloat, long timestampNs, FieldValue number)
    {
        using Seeker floats = FloatsOf(ofFloat, _any with { Range = new(timestampNs, timestampNs) });
        return floats.At(timestampNs) != number;
    }

    private Seeker FloatsOf(LabelSet series, SeriesSelection within) =>
        new(OneSeries.Floats(database.Data.Series, series, within, cancellationToken).Select(sample => (sample.TimestampNs, FieldValue.From(sample.Value))));

    // Returns the field that owns the metric name of a series; empty if none does.
    private string OwnerOf(LabelSet series) => schemaOf(series).Owners.GetValueOrDefault(series.MetricName)?.Name ?? "";

    // Returns the values at ascending times; null where there is none. It reads nothing until the first call.
    private sealed class Seeker(IEnumerable<(long TimestampNs, FieldValue Value)> values) : IDisposable
    {
        private readonly IEnumerator<(long TimestampNs, FieldValue Value)> _values = values.GetEnumerator();
        private bool? _hasCurrent;

        public FieldValue At(long timestampNs)
        {
            while ((_hasCurrent ??= _values.MoveNext()) && _values.Current.TimestampNs < timestampNs)
            {
                _hasCurrent = null;
            }

            return _hasCurrent.Value && _values.Current.TimestampNs == timestampNs ? _values.Current.Value : default;
        }

        public void Dispose() => _values.Dispose();
    }
}
