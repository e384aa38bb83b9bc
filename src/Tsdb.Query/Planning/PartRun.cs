using Tsdb.Query.Aggregations;
using Tsdb.Query.Analysis;
using Tsdb.Query.Distributed;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Explaining;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Evaluates a part of a query in a shard group.</summary>
internal static class PartRun
{
    /// <summary>Plans and runs the part, and completes its result.</summary>
    /// <param name="context">The query, on this group's series.</param>
    /// <param name="query">The whole expression.</param>
    /// <param name="request">The part.</param>
    /// <param name="result">An empty result.</param>
    /// <param name="time">The clock of the plan's measurements.</param>
    public static void Execute(QueryContext context, Expression query, PartRequest request, PartResult result, TimeProvider time)
    {
        Expression part = query;
        while (part.Span != request.Span)
        {
            part = TreeWalk.Children(part).First(child => child.Span.Start <= request.Span.Start && request.Span.End <= child.Span.End);
        }

        try
        {
            result.Complete(Evaluate(context with { RejectsTypeLabels = ShardLocality.ComparesSeries(part) }, part, request, result, time));
        }
        catch (TypeLabelsException)
        {
            result.Complete(PartHeader.WriteRejection());
        }
    }

    // Returns the header.
    private static byte[] Evaluate(QueryContext context, Expression part, PartRequest request, PartResult result, TimeProvider time)
    {
        long start = time.GetTimestamp();
        PlanRecorder? recorder = request.WantsPlan ? new PlanRecorder(request.IsExecuted ? time : null) : null;
        var planner = new QueryPlanner(context, recorder);
        using VectorOperator plan = request.WantsState ? PlanState(planner, (Aggregate)part, request.Grid) : planner.Vector(part, request.Grid);
        if (request.IsExecuted)
        {
            WriteRows(context, plan, request, result);
            recorder?.Root!.Measured = new PlanMeasurement
            {
                Elapsed = time.GetElapsedTime(start),
                Series = result.Rows,
                Samples = context.Statistics.SamplesRead,
                PeakBytes = context.Budget.PeakBytes,
            };
        }

        return PartHeader.Write(context, recorder?.Root);
    }

    // Without the operator that measures it, which would hide its state.
    private static VectorOperator PlanState(QueryPlanner planner, Aggregate aggregate, StepGrid grid)
    {
        planner.Recorder?.Begin(planner.Context, aggregate, grid.Count);
        VectorOperator plan = AggregatePlanner.Vector(planner, aggregate, grid);
        planner.Recorder?.End(planner.Context, aggregate, selection: null);
        return plan;
    }

    private static void WriteRows(QueryContext context, VectorOperator plan, PartRequest request, PartResult result)
    {
        var series = EvaluatedSeries.Rent(context.Columns, plan.Grid.Count);
        if (request.WantsState)
        {
            var aggregate = (IMergeableAggregate)plan;
            for (int group = 0, count = aggregate.Accumulate(series); group < count; group++)
            {
                aggregate.WriteState(group, result.AddRow());
            }
        }
        else
        {
            WriteSeries(context, plan, request.KeptLabels is { } kept ? new LabelProjection(kept, keepsListed: true) : null, series, result);
        }

        series.Return(context.Columns);
    }

    private static void WriteSeries(QueryContext context, VectorOperator plan, LabelProjection? wanted, EvaluatedSeries series, PartResult result)
    {
        if (wanted is not null)
        {
            plan.NarrowLabels(wanted);
        }

        var labels = new LabelBuffer();
        while (plan.MoveNext(series))
        {
            context.Budget.ThrowIfStopped();
            if (series.Column.Presence.IsEmpty)
            {
                continue;
            }

            // The plan may have kept other labels. The annotations of histograms need the metric name.
            if (wanted is not null && series.Column.Histograms is null)
            {
                wanted.Project(series.Labels.Span, labels);
                series.Labels.Set(labels.Span);
            }

            result.AddRow().WriteSeries(series);
        }
    }
}
