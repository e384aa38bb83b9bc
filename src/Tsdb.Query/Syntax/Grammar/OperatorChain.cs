namespace Tsdb.Query.Syntax.Grammar;

/// <summary>Builds a tree from a chain of operands and operators.</summary>
internal static class OperatorChain
{
    /// <summary>Combines operands by precedence, associating to the left.</summary>
    /// <param name="first">The first operand.</param>
    /// <param name="rest">The operators, each with the operand to its right.</param>
    /// <param name="binding">Returns an operator's precedence.</param>
    /// <param name="join">Builds the node for an operator and its operands.</param>
    public static T Fold<T, TOperator>(
        T first, IReadOnlyList<(TOperator Operator, T Right)> rest, Func<TOperator, int> binding, Func<T, TOperator, T, T> join)
    {
        if (rest.Count == 0)
            return first;

        // The stack holds operators of increasing precedence whose right operands are incomplete.
        var waiting = new Stack<(T Left, TOperator Operator)>();
        T current = first;
        foreach ((TOperator op, T right) in rest)
        {
            while (waiting.TryPeek(out (T Left, TOperator Operator) before) && binding(before.Operator) >= binding(op))
            {
                current = join(before.Left, before.Operator, current);
                waiting.Pop();
            }

            waiting.Push((current, op));
            current = right;
        }

        while (waiting.TryPop(out (T Left, TOperator Operator) before))
            current = join(before.Left, before.Operator, current);
        return current;
    }
}
