using Tsdb.Query.Evaluation;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.BinaryOperators;

/// <summary>An operator that is undefined for floats, such as <c>&lt;/</c>. Produces no values and adds an info annotation.</summary>
internal sealed class IncompatibleTypesKernel : BinaryKernel
{
    private readonly AnnotationCollector _annotations;
    private readonly string _text;
    private readonly string _position;

    public IncompatibleTypesKernel(AnnotationCollector annotations, BinaryOperator op, string position)
    {
        _annotations = annotations;
        string symbol = Symbols.Of(op);
        _text = $"incompatible sample types encountered for binary operator \"{symbol}\": float {symbol} float";
        _position = position;
    }

    /// <inheritdoc/>
    public override void Apply(ReadOnlySpan<double> left, ReadOnlySpan<double> right, Span<double> result, PresenceBitmap presence)
    {
        if (!presence.IsEmpty)
        {
            _annotations.AddInfo(_text, _position);
            presence.Clear();
        }
    }
}
