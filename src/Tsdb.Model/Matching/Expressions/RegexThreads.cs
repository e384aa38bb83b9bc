namespace Tsdb.Model.Matching.Expressions;

/// <summary>The Pike VM's thread list: active instructions in priority order, each with its captures. Not thread-safe.</summary>
/// <param name="instructionCount">The number of instructions in the program.</param>
/// <param name="markCount">The number of capture slots.</param>
internal sealed class RegexThreads(int instructionCount, int markCount)
{
    private readonly int[] _positions = new int[instructionCount];
    // Sparse set: an entry is valid only if _positions points back to it (Briggs and Torczon, 1993).
    private readonly int[] _indexes = new int[instructionCount];
    private readonly int[] _marks = new int[instructionCount * markCount];

    /// <summary>The number of threads.</summary>
    public int Count { get; private set; }

    /// <summary>Removes every thread.</summary>
    public void Clear() => Count = 0;

    /// <summary>Adds an instruction unless it is already present.</summary>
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

    /// <summary>The instruction at a priority rank.</summary>
    public int PositionAt(int index) => _positions[index];

    /// <summary>The captures of the instruction at a priority rank.</summary>
    public Span<int> MarksAt(int index) => _marks.AsSpan(index * markCount, markCount);

    /// <summary>The captures of the most recently added instruction.</summary>
    public Span<int> LastMarks => MarksAt(Count - 1);
}
