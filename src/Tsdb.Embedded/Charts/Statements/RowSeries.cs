using NodaTime;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Query.Errors;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Embedded.Charts.Statements;

/// <summary>Takes the cells of one column of one group, and makes a series of them.</summary>
internal sealed class RowSeries(ChartSeries series, ResultShape shape, ResultColumn column, RowReducer reducer, ChartRequest request)
{
    private const long MinSilenceNs = 5 * NodaConstants.NanosecondsPerMinute; // writers buffer their rows
    private const int MaxEmptyBins = 1000;

    private Figures _samples = Figures.None;
    private long _lastNumberNs = long.MinValue;
    private long? _newestNs;
    private (long TimeNs, string? Value) _text = (long.MinValue, null);

    public RowReducer Reducer => reducer;

    public ResultShape Shape => shape;

    private bool EndsWithZeros => request.SkipsPartialBins && column.AddsUp && shape.EndOfBin is not null;

    public void Add(long timeNs, ColumnVector[] cells, int row)
    {
        ref ColumnVector cell = ref cells[column.Index];
        if (column.IsNumeric && cell.TypeAt(row) is FieldType.Float64 or FieldType.Signed64 or FieldType.Unsigned64)
        {
            reducer.Add(timeNs, column.Type?.Kind == SqlKind.Duration ? cell.Bits[row] / 1e9 : cell.NumberAt(row));
            _lastNumberNs = Math.Max(_lastNumberNs, timeNs);
        }
        else if (!EndsWithZeros)
        {
            reducer.Add(timeNs, double.NaN);
            _text = timeNs >= _text.TimeNs ? (timeNs, column.TextAt(cells, row)) : _text;
        }

        if (shape.NewestIndex is { } newest && !cells[newest].IsNull(row))
        {
            _newestNs = Math.Max(_newestNs ?? long.MinValue, cells[newest].Bits[row]);
        }

        // A bin that only fills a gap has no count.
        if (column.SampleFigures is { } at && !cells[at].IsNull(row) && cells[at].Bits[row] > 0)
        {
            _samples.Add(new Figures
            {
                Count = cells[at].Bits[row],
                Sum = cells[at + 1].NumberAt(row),
                Min = cells[at + 2].NumberAt(row),
                Max = cells[at + 3].NumberAt(row),
                First = cells[at + 4].NumberAt(row),
                FirstNs = cells[at + 5].Bits[row],
                Last = cells[at + 6].NumberAt(row),
                LastNs = cells[at + 7].Bits[row],
            });
        }
    }

    public ChartSeries Finish()
    {
        if (EndsWithZeros && _lastNumberNs > long.MinValue)
        {
            AddEmptyBins(shape.EndOfBin!);
        }

        ChartSeries done = reducer.Finish(series);
        long? lastNs = !_samples.IsEmpty ? _samples.LastNs : shape.HasStoredTimes ? Math.Max(done.Figures.LastNs, _text.TimeNs) : _newestNs;
        return done with
        {
            Figures = _samples.IsEmpty ? done.Figures : _samples,
            IsOfSamples = !_samples.IsEmpty || shape.HasStoredTimes,
            AddsUp = column.AddsUp,
            Text = done.Figures.IsEmpty ? _text.Value : null,
            EndsNs = done.IsThinned ? null : EndsOf(done),
            Latest = request.WantsLatest && lastNs is { } timeNs ? new Latest(timeNs, IsOverdue(done, ChartRequest.ToNs(request.PresentMs) - timeNs)) : null,
        };
    }

    // Several sensors that report seconds apart count as one.
    private static bool IsOverdue(ChartSeries done, long ageNs)
    {
        long byMinutes = done.IsThinned
            ? 0
            : Cadence.OfTimes(Array.ConvertAll(done.TimesNs, at => at - WallClock.Modulo(at, NodaConstants.NanosecondsPerMinute)));
        long maxDistanceNs = Cadence.MaxDistanceOf(byMinutes > 0 ? byMinutes : done.CadenceNs);
        return maxDistanceNs > 0 && ageNs > Math.Max(maxDistanceNs, MinSilenceNs);
    }

    // A sum has fallen to nothing when its rows stop, which the value of its last bin with rows would hide.
    private void AddEmptyBins(Func<long, long> endOf)
    {
        for ((long startNs, int count) = (endOf(_lastNumberNs), 0); count < MaxEmptyBins && endOf(startNs) <= ChartRequest.ToNs(request.PresentMs); count++)
        {
            reducer.Add(startNs, 0);
            startNs = endOf(startNs);
        }
    }

    private long[]? EndsOf(ChartSeries done)
    {
        long[] timesNs = done.TimesNs;
        if (request.Form != ChartForm.Bars)
        {
            return shape.EndOfBin is { } end && request.Form != ChartForm.Figures ? Array.ConvertAll(timesNs, end.Invoke) : null;
        }

        long[] distancesNs = [.. timesNs.Skip(1).Select((timeNs, i) => timeNs - timesNs[i])];
        if (Array.IndexOf(distancesNs, 0) is >= 0 and var twice)
        {
            throw new QueryExecutionException(
                $"{column.Name} has several rows at {Timestamps.ToText(timesNs[twice])}, whose bars would hide each other: "
                + "select what tells them apart, or add them up");
        }

        // Rows without bins are as wide as the closest two allow. Months and local days differ a little, and reach the next.
        long widthNs = distancesNs.DefaultIfEmpty(ChartRequest.ToNs(request.Period.StepMs)).Min();
        return [.. timesNs.Select((timeNs, i) => shape.EndOfBin?.Invoke(timeNs)
            ?? Timestamps.AddSaturating(timeNs, i < distancesNs.Length && distancesNs[i] - widthNs <= widthNs / 8 ? distancesNs[i] : widthNs))];
    }
}
