using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Decides a condition on one field for many values, without evaluating it for each. Not thread-safe.</summary>
/// <remarks>If the field is only compared with constants, the outcome is the same between two of them. A string is evaluated once.</remarks>
internal sealed class SingleFieldTest
{
    private const int MaxConstants = 32; // the values are searched linearly
    private const int MaxStrings = 8192;
    private const int MaxStringLength = 128;

    private readonly Func<FieldValue, bool> _evaluate;
    private readonly Dictionary<string, bool> _strings = [];
    private readonly bool _hasIntervals;

    /// <param name="condition">The condition.</param>
    /// <param name="field">Its only field.</param>
    /// <param name="evaluate">Returns the outcome for a value of the field.</param>
    public SingleFieldTest(Expression condition, Variable field, Func<FieldValue, bool> evaluate)
    {
        _evaluate = evaluate;
        Values = ConstantsOf(condition, field) is not { Count: <= MaxConstants } constants ? null
            : field.Type.IsNumber ? IntervalsOf([.. constants.Where(value => value.IsNumber).Select(value => value.AsDouble()).Distinct().Order()])
            : field.Type == FieldType.Text ? StringsOf([.. constants.Where(value => value.Type == FieldType.Text).Select(value => value.AsString())])
            : null;
        _hasIntervals = Values is not null && field.Type.IsNumber;
    }

    /// <summary>Exactly the values that pass; null if they are not known.</summary>
    public ValueFilter? Values { get; }

    /// <summary>Returns true if the statistics of a run show that none of its values passes.</summary>
    public bool Excludes(in ColumnRun run, FieldType plainType) =>
        _hasIntervals && plainType.IsNumber && run.Statistics is { } statistics && !Values!.Overlaps(statistics.Min, statistics.Max);

    /// <summary>Returns the index of the next point that passes; the length of the run if there is none.</summary>
    public int FindNext(in Run run, int from)
    {
        if (_hasIntervals && run.PlainType.IsNumber)
        {
            ValueFilter values = Values!;
            ReadOnlySpan<double> numbers = run.Numbers;
            (double min, double max) = values.Intervals is [] ? (1, 0) : (values.Intervals[0].Min, values.Intervals[^1].Max);
            while (from < numbers.Length && (numbers[from] < min || numbers[from] > max || !values.Contains(numbers[from])))
            {
                from++;
            }

            return from;
        }

        while (from < run.Length && !Passes(run[from]))
        {
            from++;
        }

        return from;
    }

    // Null if the field is also used in another way.
    private static List<FieldValue>? ConstantsOf(Expression condition, Variable field)
    {
        List<FieldValue> constants = [];
        foreach (Expression part in TagConditions.Operands(condition, BinaryOperator.And, BinaryOperator.Or).Where(part => part.Walk().Contains(field)))
        {
            if (part is not Binary { Operator.IsComparison: true } comparison
                || (comparison.Left == field ? comparison.Right : comparison.Right == field ? comparison.Left : null) is not Literal constant)
            {
                return null;
            }

            constants.Add(constant.Value);
        }

        return constants;
    }

    // The floats cannot tell wide integers apart.
    private ValueFilter? IntervalsOf(double[] constants)
    {
        if (!constants.All(constant => Math.Abs(constant) < OpaqueValue.WideInteger))
        {
            return null;
        }

        List<(double Min, double Max)> intervals = [];
        double from = double.NegativeInfinity;
        foreach (double constant in constants)
        {
            Add(from, Math.BitDecrement(constant));
            Add(constant, constant);
            from = Math.BitIncrement(constant);
        }

        Add(from, double.PositiveInfinity);
        return new ValueFilter([.. intervals], []);

        void Add(double min, double max)
        {
            if (min <= max && _evaluate(FieldValue.From(min)))
            {
                intervals.Add((min, max));
            }
        }
    }

    private ValueFilter? StringsOf(string[] constants) => _evaluate(FieldValue.From(string.Concat(constants) + "?")) // which is none of them
        ? null
        : new ValueFilter(
            [], [.. constants.Where(text => _evaluate(FieldValue.From(text))).Select(byte[] (text) => [OpaqueValue.TextTag, .. Encoding.UTF8.GetBytes(text)])]);

    private bool Passes(FieldValue value)
    {
        if (value.Type != FieldType.Text || value.AsString() is not { Length: <= MaxStringLength } text)
        {
            return _evaluate(value);
        }

        if (!_strings.TryGetValue(text, out bool passes))
        {
            passes = _evaluate(value);
            if (_strings.Count < MaxStrings)
            {
                _strings[text] = passes;
            }
        }

        return passes;
    }
}
