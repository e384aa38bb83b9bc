namespace Tsdb.Query.Syntax.Tree;

/// <summary>How many series of each side of a binary operator may match one another.</summary>
internal enum MatchCardinality : byte
{
    /// <summary>One-to-one matching.</summary>
    OneToOne,

    /// <summary>Many-to-one matching: <c>group_left</c>.</summary>
    ManyToOne,

    /// <summary>One-to-many matching: <c>group_right</c>.</summary>
    OneToMany,

    /// <summary>Many-to-many matching, used by the set operators, which compare only label sets.</summary>
    ManyToMany,
}
