using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>A node of the plan whose result is an instant vector: yields one series at a time, each with all its steps. Used by one thread.</summary>
/// <remarks>
/// The same label set may come more than once as long as no step has two values for it: that happens where vector matching pairs a series with
/// different partners at different steps. Consumers decide per step, so only a subquery and the final result need to join such parts.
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

    /// <summary>Fills <paramref name="series"/> with the next series; false when there are no more. A series may come with no value at all.</summary>
    /// <param name="series">The caller's, with a column of as many steps as <see cref="Grid"/>; its old content is overwritten.</param>
    public abstract bool MoveNext(EvaluatedSeries series);

    /// <summary>Releases cursors and rented columns.</summary>
    public abstract void Dispose();
}
