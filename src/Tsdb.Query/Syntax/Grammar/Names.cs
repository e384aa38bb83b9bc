using Tsdb.Query.Syntax.Lexing;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>The token kinds that can be used as names. Most keywords can, where the context is unambiguous.</summary>
internal static class Names
{
    /// <summary>The names of aggregations.</summary>
    public static readonly TokenKind[] Aggregations =
    [
        TokenKind.Sum, TokenKind.Avg, TokenKind.Count, TokenKind.Min, TokenKind.Max, TokenKind.Group, TokenKind.StdDev, TokenKind.StdVar,
        TokenKind.TopK, TokenKind.BottomK, TokenKind.CountValues, TokenKind.Quantile, TokenKind.LimitK, TokenKind.LimitRatio,
    ];

    /// <summary>Valid function names.</summary>
    public static readonly TokenKind[] Functions =
    [
        TokenKind.Identifier, TokenKind.Start, TokenKind.End, TokenKind.Step, TokenKind.Range, TokenKind.MinOf, TokenKind.MaxOf,
    ];

    /// <summary>Valid metric names that cannot be function or aggregation names.</summary>
    public static readonly TokenKind[] OtherMetrics =
    [
        TokenKind.MetricIdentifier, TokenKind.And, TokenKind.Or, TokenKind.Unless, TokenKind.By, TokenKind.Without, TokenKind.Offset,
        TokenKind.Anchored, TokenKind.Smoothed,
    ];

    /// <summary>Valid names in a label list.</summary>
    public static readonly TokenKind[] Labels =
    [
        .. Aggregations, .. Functions, .. OtherMetrics, TokenKind.Atan2, TokenKind.Bool, TokenKind.On, TokenKind.Ignoring,
        TokenKind.GroupLeft, TokenKind.GroupRight, TokenKind.Fill, TokenKind.FillLeft, TokenKind.FillRight,
    ];
}
