using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>An operator that works on each input series in the consumer's column. It keeps their order and needs no labels for itself.</summary>
internal abstract class InPlaceOperator(QueryContext context, VectorOperator input) : SingleInputOperator(context, input)
{
    /// <inheritdoc/>
    public override bool IsOrdered => Input.IsOrdered;

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => Input.NarrowLabels(wanted);
}
