using System.Globalization;
using Tsdb.Storage.State;

namespace Tsdb.Embedded.Forwarding;

/// <summary>The header that makes a server refuse a write if its settings would change the data (docs/formats/state-records.md#receipts).</summary>
/// <remarks>The receipts travel in it too, so a proxy has only one header to pass on.</remarks>
internal static class ExactHeader
{
    public const string Name = "X-Tsdb-Exact";

    private const string ReceiptWord = "receipt";

    public static string OfRequest(string sender, ReceiptRequest receipt) =>
        string.Create(CultureInfo.InvariantCulture, $"{sender} {receipt.Source:N} {receipt.Expected} {receipt.Next}");

    public static string OfResponse(long receipt) => string.Create(CultureInfo.InvariantCulture, $"{ReceiptWord} {receipt}");

    /// <summary>Returns the <see cref="CycleGuard.Id"/> in a request's value.</summary>
    public static string SenderOf(string value) => value.Split(' ')[0];

    /// <summary>Returns null unless a request's value asks for a receipt.</summary>
    public static ReceiptRequest? ReadRequest(string? value) =>
        value?.Split(' ') is [_, var source, var expected, var next] && Guid.TryParseExact(source, "N", out Guid id)
        && NumberOf(expected) is { } expectedNumber && NumberOf(next) is { } nextNumber
            ? new ReceiptRequest(id, expectedNumber, nextNumber)
            : null;

    /// <summary>Returns the receipt in a response's value; null if it has none.</summary>
    public static long? ReadResponse(string? value) => value?.Split(' ') is [ReceiptWord, var receipt] ? NumberOf(receipt) : null;

    private static long? NumberOf(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
}
