using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Labels;

/// <summary>An insertion-ordered map from canonical label sets to values. Lookups do not allocate. Not thread-safe.</summary>
/// <remarks>The table's memory is charged until the query ends.</remarks>
internal sealed class LabelTable<TValue>
{
    private readonly QueryBudget _budget;
    private readonly long _bytesPerValue;
    private readonly LabelNumbers _numbers;
    private readonly List<TValue> _values = [];

    /// <summary>Creates an empty table.</summary>
    /// <param name="budget">The budget to charge.</param>
    /// <param name="bytesPerValue">The memory of each value; 0 for values that are counted elsewhere.</param>
    public LabelTable(QueryBudget budget, long bytesPerValue)
    {
        _budget = budget;
        _bytesPerValue = bytesPerValue + IntPtr.Size;
        _numbers = new LabelNumbers(budget);
    }

    /// <summary>The number of label sets.</summary>
    public int Count => _values.Count;

    /// <summary>The index of a label set, or -1.</summary>
    public int IndexOf(ReadOnlySpan<byte> canonical) => _numbers.Find(canonical);

    /// <summary>Finds the value of a label set.</summary>
    public bool TryGet(ReadOnlySpan<byte> canonical, [MaybeNullWhen(false)] out TValue value)
    {
        int index = _numbers.Find(canonical);
        value = index >= 0 ? _values[index] : default;
        return index >= 0;
    }

    /// <summary>Adds a label set, which must not already be present.</summary>
    /// <returns>Its index.</returns>
    public int Add(ReadOnlySpan<byte> canonical, TValue value)
    {
        _budget.Take(0, _bytesPerValue);
        int index = _numbers.FindOrAdd(canonical);
        _values.Add(value);
        return index;
    }

    /// <summary>The label set with an index.</summary>
    public ReadOnlySpan<byte> LabelsAt(int index) => _numbers[index];

    /// <summary>The value with an index.</summary>
    public ref TValue ValueAt(int index) => ref CollectionsMarshal.AsSpan(_values)[index];
}
