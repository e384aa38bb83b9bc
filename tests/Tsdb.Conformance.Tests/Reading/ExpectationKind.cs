namespace Tsdb.Conformance.Tests.Reading;

/// <summary>The kind of annotation or failure that an <c>expect</c> line asserts.</summary>
internal enum ExpectationKind
{
    Fail,
    Warn,
    NoWarn,
    Info,
    NoInfo,
}
