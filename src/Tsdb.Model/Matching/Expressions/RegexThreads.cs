namespace Tsdb.Model.Matching.Expressions;

/// <summary>The Pike VM's thread list: active instructions in priority order, each with its captures. Not thread-safe.</summary>
/// <param name="instructionCount">How many instructions the program has.</param>
/// <param name="markCount">How many marks.</param>
internal sealed class RegexThreads(int instructionCount, int markCount)
{
    private readonly int[] _positions = new int[instructionCount];
    private readonly int[] _indexes = new int[instructionCount]; // by position; trusted only where _positions points back (Briggs and Torczon, 1993)
    private readonly int[] _marks = new int[instructionCount * markCount];

    /// <summary>How many there are.</summary>
    public int Count { get; private set; }

    /// <summary>Removes every thread.</summary>
    public void Clear() => Count = 0;

    /// <summary>Adds an instruction unless it is there.</summary>
    public bool TryAdd(int position)
    {
        int index = _indexes[position];
        if (index < Count && _positions[index] == position)
        {
            return false;
        }

        _indexes[position] = Count;
        _positions[Count++] = position;
        return true;
    }

    /// <summary>An instruction by its rank.</summary>
    public int PositionAt(int index) => _positions[index];

    /// <summary>The marks of an instruction by its rank.</summary>
    public Span<int> MarksAt(int index) => _marks.AsSpan(index * markCount, markCount);

    /// <summary>The marks of the instruction added last.</summary>
    public Span<int> LastMarks => MarksAt(Count - 1);
}
