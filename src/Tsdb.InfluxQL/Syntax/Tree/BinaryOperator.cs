namespace Tsdb.InfluxQL.Syntax.Tree;

internal enum BinaryOperator
{
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Matches,
    NotMatches,
    Add,
    Subtract,
    BitwiseOr,
    BitwiseXor,
    Multiply,
    Divide,
    Modulo,
    BitwiseAnd,
}

internal static class BinaryOperators
{
    extension(BinaryOperator op)
    {
        public int Precedence => op switch
        {
            BinaryOperator.Or => 1,
            BinaryOperator.And => 2,
            <= BinaryOperator.NotMatches => 3,
            <= BinaryOperator.BitwiseXor => 4,
            _ => 5,
        };

        public bool IsComparison => op.Precedence == 3;

        public bool IsArithmetic => op.Precedence > 3;

        public bool IsBitwise => op is BinaryOperator.BitwiseAnd or BinaryOperator.BitwiseOr or BinaryOperator.BitwiseXor;
    }
}
