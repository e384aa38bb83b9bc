using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Aggregations;

/// <summary>An accumulator whose state is a few numbers per step, and can be added to that of another.</summary>
/// <param name="pool">Provides the columns.</param>
/// <param name="steps">The number of steps.</param>
/// <param name="stateLength">The numbers per step.</param>
internal abstract class MergeableAccumulator(ColumnPool pool, int steps, int stateLength) : GroupAccumulator(pool, steps)
{
    private const int StepsPerWord = 64;

    /// <summary>Writes which steps have a value, and then their states.</summary>
    public void WriteState(BinaryWriter writer)
    {
        PresenceBitmap presence = Column.Presence;
        writer.WritePresence(presence);
        Span<double> states = stackalloc double[StepsPerWord * stateLength];
        for (int word = 0; word < presence.Words.Length; word++)
        {
            int length = 0;
            for (ulong bits = presence.Words[word]; bits != 0; bits &= bits - 1, length += stateLength)
            {
                WriteStep((word * StepsPerWord) + BitOperations.TrailingZeroCount(bits), states.Slice(length, stateLength));
            }

            writer.Write(MemoryMarshal.AsBytes(states[..length]));
        }
    }

    /// <summary>Adds what <see cref="WriteState"/> wrote.</summary>
    /// <param name="reader">The state.</param>
    /// <param name="added">Scratch space with as many steps.</param>
    public void MergeState(BinaryReader reader, PresenceBitmap added)
    {
        reader.ReadPresence(added);
        Span<double> states = stackalloc double[StepsPerWord * stateLength];
        for (int word = 0; word < added.Words.Length; word++)
        {
            ulong bits = added.Words[word];
            reader.ReadExactly(MemoryMarshal.AsBytes(states[..(BitOperations.PopCount(bits) * stateLength)]));
            for (int start = 0; bits != 0; bits &= bits - 1, start += stateLength)
            {
                MergeStep((word * StepsPerWord) + BitOperations.TrailingZeroCount(bits), states.Slice(start, stateLength));
            }
        }

        Column.Presence.UnionWith(added);
    }

    /// <summary>Writes the state of a step that has a value.</summary>
    protected abstract void WriteStep(int step, Span<double> state);

    /// <summary>Adds another accumulator's state of a step. The step is marked as present afterwards.</summary>
    protected abstract void MergeStep(int step, ReadOnlySpan<double> state);
}
