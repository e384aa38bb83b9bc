using System.Runtime.CompilerServices;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Spans;

/// <summary>The rules for the readings of a counter, which are of one type of numbers.</summary>
internal static class Counters
{
    /// <summary>Returns true if a reading is below 90 % of the one before. A meter that runs backward, from 0 or less, has not started over.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsLow(Point earlier, Point later, SqlKind type) =>
        NumberOf(earlier, type) is > 0 and var before && 10 * NumberOf(later, type) < 9 * before;

    /// <summary>Returns true if a reading is from 1 % below an earlier one, which is jitter, to 10 % above. A low one between was a glitch.</summary>
    public static bool IsBack(Point earlier, Point later, SqlKind type) =>
        100 * NumberOf(later, type) >= 99 * NumberOf(earlier, type) && 10 * NumberOf(later, type) <= 11 * NumberOf(earlier, type);

    /// <summary>Returns the difference, or after a reset the later reading.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double IncreaseOf(Point earlier, Point later, SqlKind type)
    {
        if (IsLow(earlier, later, type))
        {
            return NumberOf(later, type);
        }

        // Integers are subtracted before they become floats, which would round a counter beyond 2^53 by more than its steps.
        bool isDip = type == SqlKind.UInt64 ? (ulong)later.Bits < (ulong)earlier.Bits : later.Bits < earlier.Bits;
        return type == SqlKind.Float64 ? later.Float - earlier.Float
            : isDip ? -(double)(ulong)(earlier.Bits - later.Bits)
            : (ulong)(later.Bits - earlier.Bits);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double NumberOf(Point point, SqlKind type) => type switch
    {
        SqlKind.Int64 => (double)point.Bits,
        SqlKind.UInt64 => (double)(ulong)point.Bits,
        _ => point.Float,
    };
}
