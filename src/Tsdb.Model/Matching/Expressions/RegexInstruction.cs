namespace Tsdb.Model.Matching.Expressions;

/// <summary>One step of a <see cref="RegexProgram"/>.</summary>
/// <param name="Kind">The opcode.</param>
/// <param name="Next">The next instruction.</param>
/// <param name="Other">For a fork, the lower-priority target; for a mark, the capture slot.</param>
/// <param name="Low">For a byte instruction, the lowest accepted byte.</param>
/// <param name="High">For a byte instruction, the highest accepted byte.</param>
/// <param name="Condition">For an assertion, the required condition.</param>
internal readonly record struct RegexInstruction(
    RegexInstruction.Kinds Kind, int Next = 0, int Other = 0, byte Low = 0, byte High = 0, RegexCondition Condition = RegexCondition.None)
{
    /// <summary>The kinds of instruction.</summary>
    public enum Kinds : byte
    {
        /// <summary>The expression has matched.</summary>
        Match,

        /// <summary>Always fails.</summary>
        Fail,

        /// <summary>Consumes one byte in a range.</summary>
        Byte,

        /// <summary>Continues at two targets, preferring the first.</summary>
        Fork,

        /// <summary>Continues if a condition holds.</summary>
        Assert,

        /// <summary>Records the current offset in a capture slot.</summary>
        Mark,
    }
}
