using System.Text;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Scanning;

/// <summary>Finds the values that pass a condition which only compares a field with constants. Its outcome is the same between two of them.</summary>
internal static class ValueFilters
{
    private const int MaxConstants = 32; // the values are searched linearly

    /// <param name="type">The type of the field.</param>
    /// <param name="constants">The constants.</param>
    /// <param name="test">Evaluates the condition for some floats or strings.</param>
    /// <returns>Null if they are not known.</returns>
    public static ValueFilter? Of(FieldType type, FieldValue[] constants, Func<FieldValue[], bool[]> test) => type switch
    {
        _ when constants.Length is 0 or > MaxConstants => null,
        { IsNumber: true } => IntervalsOf(test, [.. constants.Where(value => value.IsNumber).Select(value => value.AsDouble()).Distinct().Order()]),
        FieldType.Text => StringsOf(test, [.. constants.Where(value => value.Type == FieldType.Text).Select(value => value.AsString())]),
        _ => null,
    };

    private static ValueFilter? IntervalsOf(Func<FieldValue[], bool[]> test, double[] constants)
    {
        if (!constants.All(constant => Math.Abs(constant) < OpaqueValue.WideInteger)) // which floats cannot tell apart
        {
            return null;
        }

        List<(double Min, double Max)> intervals = [];
        double from = double.NegativeInfinity;
        foreach (double constant in constants)
        {
            intervals.AddRange((from, Math.BitDecrement(constant)), (constant, constant));
            from = Math.BitIncrement(constant);
        }

        intervals.Add((from, double.PositiveInfinity));
        bool[] passes = test([.. intervals.Select(interval => FieldValue.From(interval.Min))]);
        return new ValueFilter([.. intervals.Where((interval, i) => passes[i] && interval.Min <= interval.Max)], []);
    }

    private static ValueFilter? StringsOf(Func<FieldValue[], bool[]> test, string[] constants)
    {
        string other = string.Concat(constants) + "?";
        bool[] passes = test([.. constants.Append(other).Select(FieldValue.From)]);
        return passes[^1]
            ? null
            : new ValueFilter([], [.. constants.Where((_, i) => passes[i]).Select(byte[] (text) => [OpaqueValue.TextTag, .. Encoding.UTF8.GetBytes(text)])]);
    }
}
