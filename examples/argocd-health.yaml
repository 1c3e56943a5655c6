# Teaches Argo CD the health of Quorate's resources (docs/guides/platform.md):
#   kubectl --namespace argocd patch configmap argocd-cm --patch-file examples/argocd-health.yaml
data:
  resource.customizations.health.quorate.io_StorageCluster: &script |
    local status = obj.status or {}
    if status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator." }
    end

    local conditions = { Ready = {}, Reconciling = {}, Stalled = {}, Degraded = {} }
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end

    if conditions.Stalled.status == "True" then
      return { status = "Degraded", message = conditions.Stalled.message }
    elseif conditions.Reconciling.status == "True" then
      return { status = "Progressing", message = conditions.Reconciling.message }
    elseif conditions.Degraded.status == "True" then
      return { status = "Degraded", message = conditions.Degraded.message }
    end

    for _, field in ipairs({ "paused", "hibernate", "suspend" }) do
      if obj.spec[field] then
        return { status = "Suspended", message = "spec." .. field .. " is set." }
      end
    end

    if conditions.Ready.status == "True" then
      return { status = "Healthy", message = conditions.Ready.message }
    end
    return { status = "Progressing", message = conditions.Ready.message or "Waiting for the operator." }
  resource.customizations.health.quorate.io_Backup: *script
  resource.customizations.health.quorate.io_ScheduledBackup: *script
