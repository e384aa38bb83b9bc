using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Info;

/// <summary><c>info</c>: adds to each series the labels of info metrics, such as <c>target_info</c>, with the same instance and job.</summary>
/// <remarks>
/// The current info series may change between steps, so one input series may produce several output series, one per label set. Series of an info metric pass
/// through unchanged.
/// </remarks>
internal sealed class InfoOperator(QueryContext context, VectorOperator input, InfoSource source) : CollectingOperator(context, input)
{
    /// <inheritdoc/>
    protected override void Collect(EvaluatedSeries scratch)
    {
        var pending = new List<EvaluatedSeries>();
        while (Input.MoveNext(scratch))
        {
            if (source.IsInfoSeries(scratch.Labels.Span))
            {
                AddSteps(scratch.Labels.Span, scratch, 0, Grid.Count);
            }
            else if (!scratch.Column.Presence.IsEmpty)
            {
                pending.Add(scratch.Clone(Context.Columns));
                source.Want(scratch.Labels.Span);
            }
        }

        var info = new InfoTable(Context.Budget, Grid.Count);
        using (VectorOperator infoSeries = source.Open())
        {
            while (infoSeries.MoveNext(scratch))
            {
                info.Add(scratch);
            }
        }

        foreach (EvaluatedSeries series in pending)
        {
            Enrich(series, info);
            series.Return(Context.Columns);
        }
    }

    // Consecutive steps usually share the same info series, so process them as runs.
    private void Enrich(EvaluatedSeries series, InfoTable info)
    {
        var labels = new InfoLabels(source, info, series.Labels.Span);
        PresenceBitmap presence = series.Column.Presence;
        int from = presence.NextSet(0);
        while (from >= 0)
        {
            int to = presence.NextSet(from + 1);
            while (to >= 0 && labels.AreEqualAt(from, to))
            {
                to = presence.NextSet(to + 1);
            }

            if (labels.TryBuild(series.Labels.Span, from, out ReadOnlySpan<byte> enriched))
            {
                AddSteps(enriched, series, from, to < 0 ? Grid.Count : to);
            }

            from = to;
        }
    }

    private void AddSteps(ReadOnlySpan<byte> labels, EvaluatedSeries series, int from, int to)
    {
        if (!Collected.TryGet(labels, out EvaluatedSeries? result))
        {
            result = EvaluatedSeries.Rent(Context.Columns, Grid.Count);
            result.Labels.Set(labels);
            Collected.Add(labels, result);
        }

        result.DropsName = series.DropsName;
        PresenceBitmap presence = series.Column.Presence;
        for (int step = presence.NextSet(from); step >= 0 && step < to; step = presence.NextSet(step + 1))
        {
            if (result.Column.Presence[step])
            {
                SeriesConflict.Throw();
            }

            result.Column.Set(step, series.Column);
        }
    }
}
