namespace Tsdb.Model.Matching.Expressions;

/// <summary>A state of a <see cref="RegexAutomaton"/>: the set of active instructions and the context of the previous byte.</summary>
/// <param name="positions">The instructions, ascending, before forks and assertions are followed.</param>
/// <param name="before">The conditions implied by the previous byte; none if the program has no assertions.</param>
/// <param name="accepts">Whether a value that ends here matches.</param>
/// <param name="isCached">Whether the automaton caches the state.</param>
/// <param name="classCount">The number of byte classes.</param>
internal sealed class AutomatonState(int[] positions, RegexCondition before, bool accepts, bool isCached, int classCount)
{
    /// <summary>The instructions, ascending, before forks and assertions are followed.</summary>
    public int[] Positions => positions;

    public RegexCondition Before => before;

    public bool Accepts => accepts;

    /// <summary>Whether the state is cached. An uncached state must not be reachable from a cached one.</summary>
    public bool IsCached => isCached;

    /// <summary>True for a dead state, from which no input can match.</summary>
    public bool IsDead => positions.Length == 0;

    /// <summary>The transition for each byte class; null until first needed. Written under the automaton's lock, read without it.</summary>
    public AutomatonState?[] Next { get; } = new AutomatonState?[classCount];
}
