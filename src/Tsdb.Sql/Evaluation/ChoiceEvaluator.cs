using System.Runtime.CompilerServices;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Evaluation;

/// <summary><c>CASE</c> and, without conditions, <c>coalesce</c>. Each part sees only the rows that reach it.</summary>
internal sealed class ChoiceEvaluator(Evaluator[] conditions, Evaluator[] results, BatchMemory memory)
    : Evaluator(ColumnsOf([.. conditions, .. results]), memory)
{
    private readonly ColumnBuffer _pieces = new(memory);
    private readonly ColumnBuffer _result = new(memory);
    private int[] _open = [];
    private int[] _chosen = [];
    private int[] _places = []; // of each row in the pieces

    protected override ColumnVector Compute(in RowBatch batch)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        Span<int> open = Kernels.Sequence(Memory.Reserve(ref _open, batch.Count));
        Span<int> places = Memory.Reserve(ref _places, batch.Count);
        _pieces.Clear();
        for (int i = 0; i < results.Length && !open.IsEmpty; i++)
        {
            Span<int> chosen = i < conditions.Length ? Choose(conditions[i].Evaluate(batch, open).Bits, ref open) : open;
            if (chosen.IsEmpty)
            {
                continue;
            }

            ColumnVector value = results[i].Evaluate(batch, chosen);
            if (chosen.Length == batch.Count && (conditions.Length > 0 || !value.MayHaveNulls))
            {
                return value;
            }

            int first = _pieces.Count;
            for (int k = 0; k < chosen.Length; k++)
            {
                places[chosen[k]] = first + k;
            }

            _pieces.Append(value);
            open = conditions.Length == 0 ? KeepNulls(value, open) : open;
        }

        return _result.Gather(_pieces.Values, places);
    }

    private static Span<int> KeepNulls(ColumnVector value, Span<int> rows)
    {
        int kept = 0;
        for (int i = 0; i < rows.Length; i++)
        {
            rows[kept] = rows[i];
            kept += value.IsNull(i) ? 1 : 0;
        }

        return rows[..kept];
    }

    private Span<int> Choose(ReadOnlySpan<long> outcomes, scoped ref Span<int> open)
    {
        Span<int> rows = open;
        Span<int> chosen = Memory.Reserve(ref _chosen, rows.Length);
        int count = 0;
        for (int i = 0; i < rows.Length; i++)
        {
            chosen[count] = rows[i - count] = rows[i];
            count += (int)outcomes[i];
        }

        open = rows[..^count];
        return chosen[..count];
    }
}
