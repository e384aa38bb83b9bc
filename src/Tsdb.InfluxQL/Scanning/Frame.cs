using Tsdb.Model.Schema;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Rows in columns. The arrays may be longer than the count.</summary>
internal sealed record Frame(long[] TimesNs, FieldValue[][] Columns, int Count)
{
    /// <summary>The memory of its strings, as if none were shared.</summary>
    public long TextBytes
    {
        get
        {
            long length = 0;
            foreach (FieldValue[] column in Columns)
            {
                foreach (FieldValue value in column.AsSpan(0, Count))
                {
                    length += value.TextLength;
                }
            }

            return 2 * length;
        }
    }

    public static Frame Allocate(int columns, int count, StatementContext context)
    {
        context.Budget.Take(sizeof(long) * (long)count);
        context.Hold((long)columns * count);
        return new Frame(new long[count], [.. Enumerable.Range(0, columns).Select(_ => new FieldValue[count])], count);
    }

    /// <summary>Joins frames with the same columns. Their memory counts for the result.</summary>
    public static Frame Concat(IReadOnlyList<Frame> frames) => frames is [var only] ? only : new Frame(
        [.. frames.SelectMany(frame => frame.TimesNs.Take(frame.Count))],
        [.. frames[0].Columns.Select(FieldValue[] (_, column) => [.. frames.SelectMany(frame => frame.Columns[column].Take(frame.Count))])],
        frames.Sum(frame => frame.Count));

    /// <summary>Returns the given rows, in the given order.</summary>
    public Frame Pick(IReadOnlyList<int> rows, StatementContext context)
    {
        Frame picked = Allocate(Columns.Length, rows.Count, context);
        for (int i = 0; i < rows.Count; i++)
        {
            CopyRow(rows[i], picked, i);
        }

        return picked;
    }

    /// <summary>Copies a row to the first columns of another frame.</summary>
    public void CopyRow(int row, Frame to, int toRow)
    {
        to.TimesNs[toRow] = TimesNs[row];
        for (int column = 0; column < Columns.Length; column++)
        {
            to.Columns[column][toRow] = Columns[column][row];
        }
    }
}

/// <summary>One series of a statement's result, or a piece of it.</summary>
internal sealed record GroupRows(Group Group, Frame Rows)
{
    /// <summary>True for a further piece of the series before it.</summary>
    public bool Continues { get; init; }
}
