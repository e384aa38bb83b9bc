using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>A node of the plan whose result is an instant vector: yields one series at a time, each with all its steps. Used by one thread.</summary>
/// <remarks>
/// A label set may be yielded more than once, provided that the parts have disjoint steps. This happens when vector matching pairs a series with different
/// partners at different steps. Consumers work per step, so only subqueries and the final result need to merge the parts.
/// </remarks>
internal abstract class VectorOperator : IDisposable
{
    protected VectorOperator(QueryContext context, StepGrid grid)
    {
        Context = context;
        Grid = grid;
    }

    /// <summary>The steps every series of this operator has.</summary>
    public StepGrid Grid { get; }

    /// <summary>True when one label set may come in several parts with disjoint steps.</summary>
    public virtual bool MayRepeatLabels => false;

    /// <summary>True if the series order is significant in an instant query, as after <c>sort</c> and <c>topk</c>.</summary>
    public virtual bool IsOrdered => false;

    protected QueryContext Context { get; }

    /// <summary>
    /// Projection pushdown, called before the first series: the operator may omit all other labels to avoid copying them. Operators are free to ignore it.
    /// </summary>
    public virtual void NarrowLabels(LabelProjection wanted)
    {
    }

    /// <summary>Fills <paramref name="series"/> with the next series, which may have no values. Returns false at the end.</summary>
    /// <param name="series">A caller-owned series with as many steps as <see cref="Grid"/>. It is overwritten.</param>
    public abstract bool MoveNext(EvaluatedSeries series);

    /// <summary>Releases cursors and rented columns.</summary>
    public abstract void Dispose();
}
