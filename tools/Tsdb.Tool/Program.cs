using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;
using Tsdb.Tool.Verbs;

// A missing library is reported before any work begins, because its first use would end the process.
if (args.Select(OpenSsl.WhyNot).FirstOrDefault(reason => reason is not null) is { } missing)
{
    LoadProgress.Console.MarkupLineInterpolated($"[red]{missing}[/]");
    return 1;
}

OwnerInheritance.Enable();
try
{
    ParseResult parsed = CommandTree.Create().Parse(args);
    if (parsed.GetValue(ServerOption.Token) is { } token)
    {
        Environment.SetEnvironmentVariable(ServerConnection.TokenVariable, token); // read by all server clients
    }

    if (parsed.GetValue(ServerOption.Tenant) is { } tenant)
    {
        Environment.SetEnvironmentVariable(ServerConnection.TenantVariable, tenant);
    }

    return await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
}
catch (HttpRequestException failure) when (failure.HttpRequestError == HttpRequestError.SecureConnectionError)
{
    Console.Error.WriteLine(
        $"TLS connection failed: {failure.InnerException?.Message.TrimEnd('.')}. Check that the port serves https. "
        + "On Linux, set SSL_CERT_FILE to the certificate to trust.");
    return 1;
}
catch (Exception failure) when (failure is FormatException or HttpRequestException or IOException or JsonException or TsdbException
    or UnauthorizedAccessException)
{
    // Errors that the user can fix get a message; anything else is a bug and keeps its stack trace.
    LoadProgress.Console.MarkupLineInterpolated($"[red]{failure.Message}[/]");
    return 1;
}
catch (TaskCanceledException timeout) when (timeout.InnerException is TimeoutException)
{
    LoadProgress.Console.MarkupLineInterpolated(
        $"[red]The request timed out: {timeout.InnerException.Message} Check the server log and try again.[/]");
    return 1;
}
catch (OperationCanceledException)
{
    return 130;
}
