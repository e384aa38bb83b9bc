using Tsdb.InfluxQL.Analysis;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Windows;

/// <summary>Computes one call for one group.</summary>
internal abstract class CallState
{
    /// <summary>Returns the results in output order. An aggregate has its window's start as its time; a selector has that of its point.</summary>
    public abstract List<Point> Results(bool isDescending);
}

/// <summary>A call that needs the points of all series of its group merged by time, and holds only its results.</summary>
/// <param name="neededCount">The number of leading results that are needed.</param>
/// <param name="context">The statement's context.</param>
internal abstract class OrderedCall(int neededCount, StatementContext context) : CallState
{
    public bool IsComplete => Points.Count >= neededCount;

    /// <summary>The results so far.</summary>
    protected List<Point> Points { get; } = [];

    /// <summary>Adds the next rows, and skips their nulls.</summary>
    public abstract void Add(ReadOnlySpan<long> timesNs, in ColumnVector values);

    protected void Emit(Point result) => context.Add(Points, result);
}

/// <summary>Transformations of raw points, which arrive in output order.</summary>
internal sealed class TransformedCall(CallPlan call, int neededCount, StatementContext context) : OrderedCall(neededCount, context)
{
    private readonly Transformer _transformer = new(call.Transformations, context.Budget.Take);

    public override void Add(ReadOnlySpan<long> timesNs, in ColumnVector values)
    {
        for (int row = 0; row < timesNs.Length && !IsComplete; row++)
        {
            if (_transformer.Next(timesNs[row], values, row) is { } result)
            {
                Emit(result);
            }
        }
    }

    public override List<Point> Results(bool isDescending) => Points;
}
