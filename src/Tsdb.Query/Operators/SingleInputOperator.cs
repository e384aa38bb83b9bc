using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Operators;

/// <summary>An operator over one vector, whose steps it keeps. It owns that input, and any scalar arguments.</summary>
internal abstract class SingleInputOperator(QueryContext context, VectorOperator input) : VectorOperator(context, input.Grid)
{
    /// <inheritdoc/>
    public override bool MayRepeatLabels => Input.MayRepeatLabels;

    protected VectorOperator Input { get; } = input;

    /// <inheritdoc/>
    public override void Dispose() => Input.Dispose();
}
