using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Time;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Windows;

/// <summary>Adds the empty windows to the results of one call.</summary>
/// <param name="Windows">The windows.</param>
/// <param name="Range">The range. Without a lower bound, the windows start at the first result.</param>
/// <param name="IsDescending">True if time descends.</param>
/// <param name="Fill">The option; not <see cref="FillKind.None"/>.</param>
/// <param name="Type">The type of the results.</param>
/// <param name="Needed">The number of leading windows that are needed.</param>
internal sealed record Filler(Windowing Windows, TimeRange Range, bool IsDescending, Fill Fill, FieldType Type, int Needed)
{
    /// <param name="results">The results in output order, at the starts of their windows.</param>
    /// <param name="previous">The value before the first window, or null.</param>
    /// <param name="context">The statement's context.</param>
    public List<Point> Apply(List<Point> results, FieldValue previous, StatementContext context)
    {
        (long firstNs, long lastNs) = (Range.MinTimeNs == long.MinValue ? long.MaxValue : Range.MinTimeNs, Range.MaxTimeNs);
        if (results.Count > 0)
        {
            // The rows of a subquery may be outside of the range.
            (firstNs, lastNs) = (Math.Min(firstNs, results[IsDescending ? ^1 : 0].TimeNs), Math.Max(lastNs, results[IsDescending ? 0 : ^1].TimeNs));
        }

        if (Windows.Length.Months == 0 && Needed == int.MaxValue)
        {
            WindowSlots.CheckCount((long)(Integral.Span(firstNs, lastNs) / Windows.Length.Nanoseconds), context);
        }

        var filled = new List<Point>();
        FieldValue constant = Fill.Kind != FillKind.Number ? default
            : Type == FieldType.Text ? FieldValue.From("") : Type == FieldType.Bool ? FieldValue.From(false) : FieldTypes.Cast(Fill.Number, Type);
        (int next, int lastKnown) = (0, -1);
        for (Window? at = Windows.Of(IsDescending ? lastNs : firstNs); at is { } window && window.EndNs > firstNs && window.StartNs <= lastNs;)
        {
            bool awaitsEnd = Fill.Kind == FillKind.Linear && lastKnown >= 0 && lastKnown < Needed - 1 && next < results.Count;
            if (filled.Count >= Needed && !awaitsEnd)
            {
                break;
            }

            WindowSlots.CheckCount(filled.Count + 1, context);
            bool hasResult = next < results.Count && results[next].TimeNs == window.StartNs;
            context.Add(filled, hasResult ? results[next++] : new Point(window.StartNs, Fill.Kind == FillKind.Previous ? previous : constant));
            if (hasResult)
            {
                if (Fill.Kind == FillKind.Linear && lastKnown >= 0 && Type.IsNumber)
                {
                    Interpolate(filled, lastKnown);
                }

                (previous, lastKnown) = (filled[^1].Value, filled.Count - 1);
            }

            at = Windows.Next(window, backward: IsDescending);
        }

        return filled;
    }

    private void Interpolate(List<Point> points, int from)
    {
        double start = points[from].Value.AsDouble();
        double slope = (points[^1].Value.AsDouble() - start) / (points.Count - 1 - from);
        for (int i = from + 1; i < points.Count - 1; i++)
        {
            points[i] = points[i] with { Value = FieldTypes.Cast(FieldValue.From((slope * (i - from)) + start), Type) };
        }
    }
}
