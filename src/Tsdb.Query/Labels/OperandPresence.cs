using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Labels;

/// <summary>Tracks the steps at which each key has a value in the operands seen so far. Earlier operands take precedence. Not thread-safe.</summary>
/// <remarks>The memory is charged until the query ends.</remarks>
internal sealed class OperandPresence
{
    private readonly QueryBudget _budget;
    private readonly LabelNumbers _keys;
    private readonly int _steps;
    private readonly int _wordsEach;
    private ulong[] _words = []; // per key: the steps of operands before its latest, then the steps of all operands
    private int[] _operands = []; // the latest operand that has each key

    public OperandPresence(QueryBudget budget, int steps)
    {
        _budget = budget;
        _keys = new LabelNumbers(budget);
        _steps = steps;
        _wordsEach = PresenceBitmap.WordCount(steps);
    }

    /// <summary>Clears the steps at which earlier operands have the key, and records the series' steps for later operands.</summary>
    /// <param name="key">The key.</param>
    /// <param name="operand">The operand index, which must not decrease between calls.</param>
    /// <param name="isLast">True for the last operand, whose steps need not be recorded.</param>
    /// <param name="presence">The steps of the series.</param>
    public void Take(ReadOnlySpan<byte> key, int operand, bool isLast, PresenceBitmap presence)
    {
        int number = isLast ? _keys.Find(key) : _keys.FindOrAdd(key);
        if (number < 0)
        {
            return;
        }

        if (number >= _operands.Length)
        {
            Grow();
        }

        int first = number * 2 * _wordsEach;
        var before = new PresenceBitmap(_words.AsSpan(first, _wordsEach), _steps);
        var all = new PresenceBitmap(_words.AsSpan(first + _wordsEach, _wordsEach), _steps);
        if (_operands[number] != operand)
        {
            _operands[number] = operand;
            all.Words.CopyTo(before.Words);
        }

        all.UnionWith(presence);
        presence.ExceptWith(before);
    }

    private void Grow()
    {
        int count = Math.Max(4, _operands.Length * 2);
        int words = checked(count * 2 * _wordsEach);
        _budget.Take(0, ((words - _words.Length) * (long)sizeof(ulong)) + ((count - _operands.Length) * (long)sizeof(int)));
        Array.Resize(ref _words, words);
        Array.Resize(ref _operands, count);
    }
}
