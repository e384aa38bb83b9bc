using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.BinaryOperators;

/// <summary>A binary operator over columns that may contain histograms. Delegates float-only steps to the operator's <see cref="BinaryKernel"/>.</summary>
/// <param name="floats">The operator between floats.</param>
/// <param name="op">The operator.</param>
/// <param name="returnBool">True for a comparison that gives 0 or 1 instead of filtering.</param>
/// <param name="context">The query context, which receives annotations about incompatible sample types.</param>
/// <param name="span">The operation's position in the query.</param>
internal sealed class HistogramKernel(BinaryKernel floats, BinaryOperator op, bool returnBool, QueryContext context, TextSpan span)
{
    private readonly List<int> _steps = [];
    private string? _position; // computed on first use

    private string Position => _position ??= context.PositionOf(span);

    /// <summary>Computes the operator at every step.</summary>
    /// <param name="left">The left values.</param>
    /// <param name="right">The right values.</param>
    /// <param name="result">On entry, its presence marks the steps where both sides have a value. Its floats may alias those of an operand.</param>
    public void Apply(OperandValues left, OperandValues right, SeriesColumn result)
    {
        result.Histograms = null;
        if (!left.MayHaveHistograms && !right.MayHaveHistograms)
        {
            StepRange steps = result.Presence.Extent;
            int firstWord = steps.First / 64;
            steps = steps with { First = firstWord * 64 };
            var live = new PresenceBitmap(result.Presence.Words[firstWord..], steps.Count);
            floats.Apply(steps.Of(left.Floats), steps.Of(right.Floats), steps.Of(result.Values), live);
            return;
        }

        _steps.Clear();
        PresenceBitmap presence = result.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (left.HistogramAt(step) is not null || right.HistogramAt(step) is not null)
            {
                presence.Unset(step);
                _steps.Add(step);
            }
        }

        floats.Apply(left.Floats, right.Floats, result.Values, presence);
        foreach (int step in _steps)
        {
            switch (left.HistogramAt(step), right.HistogramAt(step))
            {
                case ({ } one, { } other):
                    Apply(one, other, step, result);
                    break;
                case ({ } one, null):
                    Apply(one, right.Floats[step], step, result);
                    break;
                case (null, { } other) when op == BinaryOperator.Multiply:
                    result.Set(step, HistogramArithmetic.Multiply(other, left.Floats[step]));
                    break;
                default:
                    ReportIncompatibleTypes("float", "histogram");
                    break;
            }
        }
    }

    private void Apply(Histogram left, double right, int step, SeriesColumn result)
    {
        switch (op)
        {
            case BinaryOperator.Multiply:
                result.Set(step, HistogramArithmetic.Multiply(left, right));
                break;
            case BinaryOperator.Divide:
                result.Set(step, HistogramArithmetic.Divide(left, right));
                break;
            case BinaryOperator.TrimUpper or BinaryOperator.TrimLower:
                result.Set(step, HistogramTrimming.Apply(left, right, keepsLower: op == BinaryOperator.TrimUpper));
                break;
            default:
                ReportIncompatibleTypes("histogram", "float");
                break;
        }
    }

    private void Apply(Histogram left, Histogram right, int step, SeriesColumn result)
    {
        switch (op)
        {
            case BinaryOperator.Add or BinaryOperator.Subtract:
                Combine(left, right, step, result);
                break;
            case BinaryOperator.Equal or BinaryOperator.NotEqual:
                bool holds = left.Equals(right) == (op == BinaryOperator.Equal);
                if (returnBool)
                {
                    result.Set(step, holds ? 1 : 0);
                }
                else if (holds)
                {
                    result.Set(step, left);
                }

                break;
            default:
                ReportIncompatibleTypes("histogram", "histogram");
                break;
        }
    }

    private void Combine(Histogram left, Histogram right, int step, SeriesColumn result)
    {
        bool isAddition = op == BinaryOperator.Add;
        string operation = isAddition ? "addition" : "subtraction";
        Histogram? combined = HistogramArithmetic.Combine(left, right, isAddition ? 1 : -1, out bool areBoundsJoined);
        if (combined is null)
        {
            context.Annotations.Warn($"incompatible bucket layout encountered for binary operator {Symbols.Of(op)}", Position);
            return;
        }

        if (HistogramArithmetic.AreInConflict(left.ResetHint, right.ResetHint))
        {
            context.Annotations.Warn(HistogramNotes.ResetConflict(operation), Position);
        }

        if (areBoundsJoined)
        {
            context.Annotations.AddInfo(HistogramNotes.JoinedBounds(operation), Position);
        }

        result.Set(step, combined);
    }

    private void ReportIncompatibleTypes(string left, string right)
    {
        string symbol = Symbols.Of(op);
        context.Annotations.AddInfo($"incompatible sample types encountered for binary operator \"{symbol}\": {left} {symbol} {right}", Position);
    }
}
