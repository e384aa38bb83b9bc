using Kinds = Tsdb.Model.Matching.Expressions.RegexInstruction.Kinds;

namespace Tsdb.Model.Matching.Expressions;

/// <summary>Matches with a lazily built DFA, as RE2 and grep do: linear time, one table lookup per byte.</summary>
/// <remarks>
/// A state is a set of instructions. Assertions depend on the bytes on both sides, so they are evaluated once the next byte is known. After
/// <see cref="MaxCacheSize"/> is reached, new states are not cached, which costs at most O(program length) per byte. Safe for concurrent use: states are built
/// under a lock and are immutable except for their transition tables. A large cache is referenced only weakly between matches, because patterns live on
/// in cached queries and tombstones, outside any memory budget.
/// </remarks>
internal sealed class RegexAutomaton : ValueMatcher
{
    private const int MaxCacheSize = 1 << 20; // instructions and table entries of all states: about 12 MB
    private const int MaxRetainedSize = 1 << 13;

    private readonly RegexProgram _program;
    private readonly ByteClasses _classes;
    private readonly Lock _gate = new();
    private readonly bool[] _seen; // guarded by _gate, as are the next field and the content of the cache
    private readonly Stack<int> _toFollow = new();
    private volatile StateCache? _small;
    private volatile WeakReference<StateCache>? _large; // set before _small is cleared

    public RegexAutomaton(RegexProgram program)
    {
        _program = program;
        _classes = new ByteClasses(program);
        _seen = new bool[program.Instructions.Count];
    }

    /// <inheritdoc/>
    public override bool IsMatch(ReadOnlySpan<byte> value) => IsMatch(value, CancellationToken.None);

    /// <inheritdoc/>
    public override bool IsMatch(ReadOnlySpan<byte> value, CancellationToken cancellationToken)
    {
        StateCache cache = FindCache() ?? CreateCache();
        AutomatonState state = cache.Start;
        foreach (byte next in value)
        {
            state = state.Next[_classes.Of(next)] ?? Step(cache, state, next, cancellationToken);
            if (state.IsDead)
            {
                return false;
            }
        }

        return state.Accepts;
    }

    private StateCache? FindCache() => _small ?? (_large is { } large && large.TryGetTarget(out StateCache? cache) ? cache : null);

    private StateCache CreateCache()
    {
        lock (_gate)
        {
            if (FindCache() is not { } cache)
            {
                RegexCondition begin = _program.HasAssertions ? RegexCondition.BeginText | RegexCondition.BeginLine : RegexCondition.None;
                cache = new StateCache();
                cache.Start = StateOf(cache, [_program.Start], begin);
                _small = cache;
            }

            return cache;
        }
    }

    private AutomatonState Step(StateCache cache, AutomatonState state, byte next, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_gate)
        {
            var reached = new SortedSet<int>();
            bool isWord = ByteClasses.IsWord(next);
            RegexCondition holding = HoldingBetween(state.Before, nextIsNewline: next == '\n', nextIsWord: isWord);
            foreach (int position in Follow(state.Positions, holding))
            {
                RegexInstruction instruction = _program.Instructions[position];
                if (instruction.Kind == Kinds.Byte && instruction.Low <= next && next <= instruction.High)
                {
                    reached.Add(instruction.Next);
                }
            }

            // Track the previous byte only for programs with assertions, to reduce the state count. Here WordBoundary means "was a word character".
            RegexCondition before = (next == '\n' ? RegexCondition.BeginLine : 0) | (isWord ? RegexCondition.WordBoundary : 0);
            AutomatonState created = StateOf(cache, [.. reached], _program.HasAssertions && reached.Count > 0 ? before : RegexCondition.None);
            if (created.IsCached)
            {
                state.Next[_classes.Of(next)] = created;
            }

            if (cache == _small && cache.Size > MaxRetainedSize)
            {
                _large = new WeakReference<StateCache>(cache);
                _small = null;
            }

            return created;
        }
    }

    private AutomatonState StateOf(StateCache cache, int[] positions, RegexCondition before)
    {
        string key = string.Create(positions.Length * 2 + 1, (positions, before), static (text, parts) =>
        {
            text[0] = (char)parts.before;
            for (int i = 0; i < parts.positions.Length; i++)
            {
                text[1 + (2 * i)] = (char)parts.positions[i];
                text[2 + (2 * i)] = (char)(parts.positions[i] >> 16);
            }
        });
        if (cache.States.TryGetValue(key, out AutomatonState? state))
        {
            return state;
        }

        RegexCondition holding = HoldingBetween(before, nextIsNewline: false, nextIsWord: false) | RegexCondition.EndText | RegexCondition.EndLine;
        bool accepts = Follow(positions, holding).Exists(position => _program.Instructions[position].Kind == Kinds.Match);
        bool isCached = cache.Size < MaxCacheSize;
        state = new AutomatonState(positions, before, accepts, isCached, _classes.Count);
        if (isCached)
        {
            cache.Size += positions.Length + _classes.Count;
            cache.States.Add(key, state);
        }

        return state;
    }

    private static RegexCondition HoldingBetween(RegexCondition before, bool nextIsNewline, bool nextIsWord)
    {
        bool wasWord = (before & RegexCondition.WordBoundary) != 0;
        RegexCondition holding = before & (RegexCondition.BeginText | RegexCondition.BeginLine);
        holding |= nextIsNewline ? RegexCondition.EndLine : RegexCondition.None;
        return holding | (wasWord != nextIsWord ? RegexCondition.WordBoundary : RegexCondition.NoWordBoundary);
    }

    // The epsilon closure of the given instructions.
    private List<int> Follow(int[] positions, RegexCondition holding)
    {
        var reached = new List<int>();
        foreach (int position in positions)
        {
            _toFollow.Push(position);
        }

        while (_toFollow.TryPop(out int position))
        {
            if (_seen[position])
            {
                continue;
            }

            _seen[position] = true;
            reached.Add(position);
            RegexInstruction instruction = _program.Instructions[position];
            if (instruction.Kind == Kinds.Fork)
            {
                _toFollow.Push(instruction.Next);
                _toFollow.Push(instruction.Other);
            }
            else if (instruction.Kind == Kinds.Assert && (instruction.Condition & holding) != 0)
            {
                _toFollow.Push(instruction.Next);
            }
        }

        foreach (int position in reached)
        {
            _seen[position] = false;
        }

        return reached;
    }

    private sealed class StateCache
    {
        public Dictionary<string, AutomatonState> States { get; } = new(StringComparer.Ordinal);

        public AutomatonState Start { get; set; } = null!;

        public int Size { get; set; }
    }
}
