using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary>Reports an error as a JSON string, which <c>amtool</c> prints.</summary>
internal sealed class AlertmanagerErrorForm : ErrorForm
{
    public static AlertmanagerErrorForm Instance { get; } = new();

    private protected override void WriteBody(JsonOutput output, Failure failure) => output.Text(failure.Message);
}
