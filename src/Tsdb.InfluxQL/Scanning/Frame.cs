using Tsdb.InfluxQL.Storage;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Rows in columns. The arrays may be longer than the count.</summary>
internal sealed record Frame(long[] TimesNs, FieldValue[][] Columns, int Count)
{
    public static Frame Allocate(int columns, int count, StatementContext context)
    {
        context.Budget.Take(sizeof(long) * (long)count);
        context.Hold((long)columns * count);
        return new Frame(new long[count], [.. Enumerable.Range(0, columns).Select(_ => new FieldValue[count])], count);
    }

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

/// <summary>One series of a statement's result.</summary>
internal sealed record GroupRows(Group Group, Frame Rows);
