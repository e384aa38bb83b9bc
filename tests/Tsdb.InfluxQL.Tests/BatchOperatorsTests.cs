using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.InfluxQL.Tests;

public sealed class BatchOperatorsTests
{
    private static readonly FieldValue[] Floats =
        [.. new[] { 0, -0.0, 1, -2.5, 1L << 53, 1e308, double.NaN, double.NegativeInfinity }.Select(FieldValue.From)];

    private static readonly FieldValue[] Integers = [.. new[] { 0, 1, -1, 7, 1L << 53, (1L << 53) + 1, long.MinValue, long.MaxValue }.Select(FieldValue.From)];

    private static readonly FieldValue[][] Kinds =
    [
        Floats, Integers, [.. Floats, default], [.. Integers, default], [.. Floats, .. Integers], [FieldValue.From(true), FieldValue.From(false), default],
        [FieldValue.From(3UL), FieldValue.From(ulong.MaxValue)], [FieldValue.From("a"), FieldValue.From(""), default], [default],
    ];

    [Test]
    public void Apply_ToColumnsOrConstants_EqualsTheOperatorOnEachRow([Values(1, 43)] int leftCount, [Values(1, 43)] int rightCount)
    {
        (var random, var memory) = (new Random(1), BatchMemory.Uncharged());
        (var operators, var result) = (new BatchOperators(memory), new ColumnBuffer(memory));
        foreach (BinaryOperator op in Enum.GetValues<BinaryOperator>().Where(op => op.IsArithmetic || op is > BinaryOperator.And and < BinaryOperator.Matches))
        {
            foreach ((FieldValue[] left, FieldValue[] right) in
                from a in Kinds from b in Kinds select (random.GetItems(a, leftCount), random.GetItems(b, rightCount)))
            {
                ColumnVector actual = operators.Apply(op, ColumnBuffer.Of(left), ColumnBuffer.Of(right), result);
                IEnumerable<string> differences =
                    from row in Enumerable.Range(0, Math.Max(leftCount, rightCount))
                    let a = left[row % leftCount]
                    let b = right[row % rightCount]
                    let expected = op.IsArithmetic ? Operators.Apply(op, a, b) : FieldValue.From(Operators.Holds(op, a, b))
                    where (expected.Type, $"{expected}") != (actual[row].Type, $"{actual[row]}")
                    select $"{a} {op} {b} is {expected}, not {actual[row]}";

                Assert.That(differences, Is.Empty);
            }
        }
    }
}
